package io.caxton.server.command;

import io.caxton.server.config.Config;
import io.caxton.server.config.HostPort;
import io.caxton.server.config.Peer;
import io.caxton.server.config.Settings;
import io.caxton.server.node.resource.NodeStorage;
import io.caxton.server.node.tls.TlsCredentials;
import io.caxton.server.peer.GrpcPeerIdentity;
import io.caxton.server.peer.PeerChannels;
import io.caxton.server.rescue.Rescue;
import io.caxton.server.storage.DataDirectory;
import io.caxton.server.storage.DataDirectoryException;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Founds a new cluster from what one stopped node has; see {@link Rescue}. */
final class RescueCommand {
  static final String YES_OPTION = "--yes";
  static final String COPY_OPTION = "--copy";

  private static final int EXIT_OK = 0;
  private static final int EXIT_NOT_DONE = 2;
  private static final int EXIT_REFUSED = 3;

  private final Config config;
  private final PrintStream out;

  RescueCommand(Config config, PrintStream out) {
    this.config = config;
    this.out = out;
  }

  /**
   * @param yes do it, and do not only say what would be done
   * @param copy the directory is a copy, and its cluster may live on beside the new one
   */
  int run(boolean yes, boolean copy) {
    Path directory = config.get(Settings.DATA_DIR);
    if (!Files.isDirectory(directory)) {
      return refuse("the data directory " + directory + " does not exist: check --data-dir");
    }
    try (DataDirectory data = DataDirectory.open(directory);
        PeerChannels channels =
            new PeerChannels(TlsCredentials.of(config).channel(), System::nanoTime)) {
      Rescue rescue = Rescue.of(data);
      Rescue.Plan plan = rescue.plan(members -> new GrpcPeerIdentity(channels, asPeers(members)));
      if (!plan.nodeId().equals(config.get(Settings.NODE_ID))) {
        return refuse(
            data + " belongs to node " + plan.nodeId() + ": pass --node-id " + plan.nodeId());
      }
      if (plan.majorityLives() && !copy) {
        return refuse(
            "a majority of the cluster is still available, so no rescue is needed: start "
                + plan.nodeId()
                + " normally. If "
                + data
                + " is a copy that should become a separate cluster, pass "
                + COPY_OPTION);
      }
      describe(plan, data);
      if (!yes && !copy) {
        out.println(
            "Clients of the old cluster will switch to the new one when they reach it. To make a"
                + " separate cluster from a copy, pass "
                + COPY_OPTION
                + ".");
      }
      if (!yes) {
        out.println(
            "Nothing was changed. Make a copy of the data directory, then run this "
                + "command again with --yes.");
        return EXIT_NOT_DONE;
      }
      rescue.run(self(), copy, System.currentTimeMillis());
      out.println(
          plan.nodeId()
              + " is now the only member of a new cluster that holds this data. Start it as "
              + "before, and add new nodes with --join. Members of the old cluster cannot "
              + "take part in the new one. Earlier client sessions, agent epochs and fencing "
              + "tokens are no longer valid.");
      return EXIT_OK;
    } catch (DataDirectoryException e) {
      return refuse(e.getMessage());
    } catch (IOException e) {
      return refuse("cannot use " + directory + ": " + e);
    }
  }

  private void describe(Rescue.Plan plan, DataDirectory data) {
    out.println(
        "Node "
            + plan.nodeId()
            + " in "
            + data
            + " has the Raft log up to entry "
            + plan.last().index()
            + " of term "
            + plan.last().term()
            + ".");
    if (!plan.silent().isEmpty()) {
      out.println(
          "A rescue loses any later writes that "
              + String.join(" and ", plan.silent())
              + " acknowledged without "
              + plan.nodeId()
              + ". Uncommitted entries that only "
              + plan.nodeId()
              + " has become committed.");
    }
  }

  /** Where the others will reach it. */
  private NodeAddress self() {
    return NodeStorage.self(config);
  }

  private static List<Peer> asPeers(List<NodeAddress> members) {
    return members.stream()
        .map(
            member ->
                new Peer(
                    member.getNodeId(),
                    HostPort.parse(member.getClientAddress()),
                    HostPort.parse(member.getRaftAddress())))
        .toList();
  }

  private static int refuse(String why) {
    System.err.println("caxton: " + why);
    return EXIT_REFUSED;
  }
}
