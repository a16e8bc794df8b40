package io.caxton.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What holds between settings. */
final class Rules {
  private Rules() {}

  static void check(Config config) {
    checkElection(config);
    checkTls(config);
    refuseOpenDoor(config, Settings.CLIENT_ADDRESS);
    refuseOpenDoor(config, Settings.RAFT_ADDRESS);
    refuseOpenAdmin(config);
    checkSelf(config);
    if (config.get(Settings.TEST_MODE)
        && (config.get(Settings.JOIN) || config.get(Settings.PEERS).size() > 1)) {
      throw new ConfigException(
          "test-mode runs a single node, so it cannot be used with --join or with several peers");
    }
  }

  private static void checkElection(Config config) {
    long min = config.get(Settings.ELECTION_TIMEOUT_MIN_MILLIS);
    long max = config.get(Settings.ELECTION_TIMEOUT_MAX_MILLIS);
    if (max * 2 < min * 3) {
      throw new ConfigException(
          "election-timeout-max-millis = "
              + max
              + " must be at least 1.5 times election-timeout-min-millis = "
              + min
              + "; otherwise nodes start elections at the same time and split the vote");
    }
  }

  private static void checkTls(Config config) {
    String certificate = config.get(Settings.TLS_CERTIFICATE);
    String key = config.get(Settings.TLS_KEY);
    String ca = config.get(Settings.TLS_CA);
    boolean all = !certificate.isEmpty() && !key.isEmpty() && !ca.isEmpty();
    boolean none = certificate.isEmpty() && key.isEmpty() && ca.isEmpty();
    if (!all && !none) {
      throw new ConfigException(
          "tls-certificate, tls-key and tls-ca must be used together: set all three or none");
    }
    requires(config, Settings.TLS_NODE_NAMES, all, "tls-certificate, tls-key and tls-ca");
    boolean nodesNamed = !config.get(Settings.TLS_NODE_NAMES).isEmpty();
    requires(config, Settings.TLS_OPERATOR_NAMES, nodesNamed, "tls-node-names");
    if (all) {
      for (String file : new String[] {certificate, key, ca}) {
        if (!Files.isReadable(Path.of(file))) {
          throw new ConfigException("cannot read the TLS file " + file);
        }
      }
    }
  }

  private static void requires(
      Config config, Setting<List<String>> names, boolean given, String needed) {
    if (!config.get(names).isEmpty() && !given) {
      throw new ConfigException(names.name() + " has no effect unless you also set " + needed);
    }
  }

  private static void refuseOpenDoor(Config config, Setting<HostPort> setting) {
    HostPort address = config.get(setting);
    if (!address.isLoopback() && !config.tls() && !config.get(Settings.INSECURE)) {
      throw new ConfigException(
          setting.name()
              + " = "
              + address
              + " is reachable from other machines without TLS: set tls-certificate, tls-key "
              + "and tls-ca, or pass --insecure if the network is trusted");
    }
  }

  private static void refuseOpenAdmin(Config config) {
    HostPort address = config.get(Settings.ADMIN_ADDRESS);
    boolean secure = config.get(Settings.ADMIN_TLS);
    if (secure && !config.tls()) {
      throw new ConfigException(
          "admin-tls needs a certificate: also set tls-certificate, tls-key and tls-ca");
    }
    List<String> origins = config.get(Settings.ADMIN_PUBLIC_ORIGINS);
    for (String origin : origins) {
      if (!origin.matches("(?i)https?://([\\w.-]+|\\[[0-9a-f:]+])(:\\d+)?/?")) {
        throw new ConfigException(
            "admin-public-origins contains \""
                + origin
                + "\", but an origin is a scheme, a host and an optional port, such as"
                + " https://caxton.example.com");
      }
    }
    if (!address.isLoopback() && !secure && origins.isEmpty() && !config.get(Settings.INSECURE)) {
      throw new ConfigException(
          "admin-address = "
              + address
              + " is reachable from other machines without TLS: use a loopback address, set "
              + "admin-tls, or pass --insecure to serve only /metrics. Behind a reverse proxy, set "
              + "admin-public-origins");
    }
  }

  private static void checkSelf(Config config) {
    boolean join = config.get(Settings.JOIN);
    if (join && config.get(Settings.BOOTSTRAP)) {
      throw new ConfigException(
          "pass --bootstrap to form a new cluster or --join to join an existing one, "
              + "but not both");
    }
    if (config.self().isEmpty() && !join) {
      throw new ConfigException(
          "peers does not name this node \""
              + config.get(Settings.NODE_ID)
              + "\": add it, or pass --join to join an existing cluster");
    }
    config.self().ifPresent(self -> checkRaftPort(config, self));
  }

  /** The host to listen on may differ from the one others dial; the port is the same for both. */
  private static void checkRaftPort(Config config, Peer self) {
    HostPort address = config.get(Settings.RAFT_ADDRESS);
    if (address.port() != self.raft().port()) {
      throw new ConfigException(
          "raft-address = "
              + address
              + " uses a different port than this node's entry in peers ("
              + self.raft()
              + "), so other nodes could not connect: use the same port in both");
    }
  }
}
