package io.caxton.server.node.monitoring;

import io.caxton.server.access.AccessPolicy;
import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.config.HostPort;
import io.caxton.server.config.Settings;
import io.caxton.server.config.TokenFile;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.engine.Views;
import io.caxton.server.error.StartException;
import io.caxton.server.http.Access;
import io.caxton.server.http.PublicOrigins;
import io.caxton.server.http.Site;
import io.caxton.server.http.call.Changes;
import io.caxton.server.http.call.Endpoints;
import io.caxton.server.http.call.Router;
import io.caxton.server.metrics.MetricsServer;
import io.caxton.server.node.tls.TlsCredentials;
import io.caxton.server.peer.PeerChannels;
import io.caxton.tls.LiveCredentials;
import io.caxton.v1.NodeAddress;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the port for people and for Prometheus, as the settings say. */
public final class AdminPort {
  private static final Logger LOG = LoggerFactory.getLogger(AdminPort.class);

  /** A caller that comes again within it is not asked for its certificate anew. */
  private static final int TLS_SESSION_SECONDS = 60;

  private final Config config;
  private final TlsCredentials tls;
  private final HostPort address;
  private final Access access;

  public AdminPort(Config config, TlsCredentials tls) {
    this.config = config;
    this.tls = tls;
    this.address = config.get(Settings.ADMIN_ADDRESS);
    this.access =
        new Access(
            address.isLoopback(),
            config.tls(),
            secure(),
            TokenFile.read(config, Settings.ADMIN_TOKEN_FILE),
            new PublicOrigins(config.get(Settings.ADMIN_PUBLIC_ORIGINS)),
            config.get(Settings.INSECURE));
  }

  /** What the site needs of the node. */
  public record Node(
      List<ServerServiceDefinition> services,
      Consensus consensus,
      Views views,
      AccessPolicy policy,
      PeerChannels channels,
      BooleanSupplier started) {}

  public MetricsServer open(NodeMetrics metrics, Node node) {
    String selfId = config.get(Settings.NODE_ID);
    Endpoints endpoints = new Endpoints(node.services());
    Router router = new Router(node.channels()::to, () -> leader(node.consensus().recentStatus()));
    Changes changes = new Changes(router, endpoints, node.views(), "HTTP at " + selfId);
    try {
      MetricsServer server =
          new MetricsServer(
              metrics.registry(),
              metrics.counters(),
              address.toSocketAddress(),
              Site.of(endpoints, router, changes, access, node.policy(), node.started()),
              Optional.of(exchange -> access.admitsToMetrics(exchange, node.policy())),
              secure() ? tls.live().map(this::https) : Optional.empty());
      LOG.info("metrics at {}/metrics", url(server));
      return server;
    } catch (IOException e) {
      throw new StartException(
          "cannot listen on admin-address = "
              + address
              + " ("
              + e.getMessage()
              + "): check the host, or choose a free port",
          e);
    }
  }

  public String url(MetricsServer server) {
    return (secure() ? "https://" : "http://") + address.host() + ":" + server.port();
  }

  private boolean secure() {
    return config.get(Settings.ADMIN_TLS);
  }

  /** Its client port, if it is another node. */
  private Optional<String> leader(ConsensusStatus status) {
    return status.leaderId().filter(id -> !id.equals(config.get(Settings.NODE_ID))).stream()
        .flatMap(id -> status.members().stream().filter(member -> member.getNodeId().equals(id)))
        .map(NodeAddress::getClientAddress)
        .findFirst();
  }

  private Supplier<SSLEngine> https(LiveCredentials own) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {own.keyManager()}, new TrustManager[] {own.trustManager()}, null);
      context.getServerSessionContext().setSessionTimeout(TLS_SESSION_SECONDS);
      return () -> {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        // A client without a certificate may have the token.
        engine.setWantClientAuth(true);
        return engine;
      };
    } catch (GeneralSecurityException e) {
      throw new ConfigException("TLS cannot be used: " + e.getMessage());
    }
  }
}
