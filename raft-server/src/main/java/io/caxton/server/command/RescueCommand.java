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
      return refuse("there is no directory " + directory);
    }
    try (DataDirectory data = DataDirectory.open(directory);
        PeerChannels channels =
            new PeerChannels(TlsCredentials.of(config).channel(), System::nanoTime)) {
      Rescue rescue = Rescue.of(data);
      Rescue.Plan plan = rescue.plan(members -> new GrpcPeerIdentity(channels, asPeers(members)));
      if (!plan.nodeId().equals(config.get(Settings.NODE_ID))) {
        return refuse(data + " is of node " + plan.nodeId() + ": say --node-id " + plan.nodeId());
      }
      if (plan.majorityLives() && !copy) {
        return refuse(
            "a majority of the cluster can run, nothing is lost: start "
                + plan.nodeId()
                + " as ever. If "
                + data
                + " is a copy that is to become a cluster of its own, say "
                + COPY_OPTION);
      }
      describe(plan, data);
      if (!yes) {
        out.println("Nothing was changed. Copy the directory, then say the same with --yes.");
        return EXIT_NOT_DONE;
      }
      rescue.run(self(), System.currentTimeMillis());
      out.println(
          plan.nodeId()
              + " is the only member of a new cluster with all of this. Start it as before, and add"
              + " others with --join. None of the old ones can take part in it. Sessions, epochs"
              + " and fences of before have ended.");
      return EXIT_OK;
    } catch (DataDirectoryException e) {
      return refuse(e.getMessage());
    } catch (IOException e) {
      return refuse("cannot use " + directory + ": " + e);
    }
  }

  private void describe(Rescue.Plan plan, DataDirectory data) {
    out.println(
        plan.nodeId()
            + ", in "
            + data
            + ", has all up to log entry "
            + plan.last().index()
            + " of term "
            + plan.last().term()
            + ".");
    if (!plan.silent().isEmpty()) {
      out.println(
          "Lost is what "
              + String.join(" and ", plan.silent())
              + " acknowledged after that without "
              + plan.nodeId()
              + "; what only "
              + plan.nodeId()
              + " has counts from now on.");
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
