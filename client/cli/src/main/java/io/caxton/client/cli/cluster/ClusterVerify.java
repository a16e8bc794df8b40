package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.NodeStatus;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.ReplicaDigest;
import io.caxton.v1.VerifyFilesResponse;
import io.caxton.v1.VerifyReplicasResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "verify",
    description = "Checks that all nodes have the same state at the same point in the log.",
    footer = {
      "",
      "The leader also runs this comparison every few seconds while there are writes, and a node"
          + " that has diverged reloads its state from the others. Exits with code 1 if a node"
          + " differs, does not respond or has a corrupt file.",
      "",
      "Example:",
      "  caxton cluster verify --deep"
    })
final class ClusterVerify extends ClientCommand {
  @Option(
      names = "--deep",
      description =
          "Also verify the checksums of every node's log and snapshot files, and repair corrupt"
              + " snapshot files.")
  private boolean deep;

  @Override
  public int run(CaxtonClient client) {
    VerifyReplicasResponse states = join(client.cluster().verifyReplicas());
    Map<String, VerifyFilesResponse> files = deep ? files(client) : Map.of();
    boolean whole =
        states.getAgreed()
            && states.getReplicasList().stream().allMatch(ReplicaDigest::getSame)
            && (!deep || files.size() == states.getReplicasCount())
            && files.values().stream().allMatch(one -> one.getDamagedCount() == 0);
    print(() -> json(states, files, whole), () -> text(states, files));
    return whole ? ExitCode.OK : ExitCode.FAILED;
  }

  /** One after the other: their disks may be one. */
  private Map<String, VerifyFilesResponse> files(CaxtonClient client) {
    Map<String, VerifyFilesResponse> files = new LinkedHashMap<>();
    for (NodeStatus node : join(client.cluster().status())) {
      Optional<GetNodeResponse> view = node.view();
      if (view.isPresent()) {
        try {
          files.put(
              view.get().getNodeId(), join(client.cluster().node(node.address()).verifyFiles()));
        } catch (CaxtonException e) {
          System.err.println(
              "caxton: the files of "
                  + view.get().getNodeId()
                  + " were not read: "
                  + e.getMessage());
        }
      }
    }
    return files;
  }

  private static Map<String, Object> json(
      VerifyReplicasResponse states, Map<String, VerifyFilesResponse> files, boolean whole) {
    Map<String, Object> object = new LinkedHashMap<>(ProtoJson.of(states));
    object.put("whole", whole);
    Map<String, Object> byNode = new LinkedHashMap<>();
    files.forEach((node, found) -> byNode.put(node, ProtoJson.of(found)));
    object.put("files", byNode);
    return object;
  }

  private static String text(
      VerifyReplicasResponse states, Map<String, VerifyFilesResponse> files) {
    Table table = new Table("NODE", "STATE", "DIGEST", ">FILES", ">BYTES", ">CORRUPT");
    StringBuilder damages = new StringBuilder();
    for (ReplicaDigest replica : states.getReplicasList()) {
      VerifyFilesResponse found = files.get(replica.getNodeId());
      table.row(
          replica.getNodeId(),
          state(states, replica),
          replica.getAnswered() ? Long.toHexString(replica.getDigest()) : "",
          found == null ? "" : found.getFiles(),
          found == null ? "" : Text.bytes(found.getBytes()),
          found == null ? "" : found.getDamagedCount());
      if (found != null) {
        if (found.getRepaired() > 0) {
          damages.append(
              replica.getNodeId()
                  + ": corrupt pages repaired: "
                  + found.getRepaired()
                  + "; check its disk\n");
        }
        found
            .getDamagedList()
            .forEach(damage -> damages.append(replica.getNodeId() + ": " + damage + "\n"));
      }
    }
    return table
        + damages.toString()
        + "Compared at position "
        + states.getPosition()
        + (states.getAgreed() ? "." : ": no majority has the same state.");
  }

  private static String state(VerifyReplicasResponse states, ReplicaDigest replica) {
    if (!replica.getAnswered()) {
      return "(no response)";
    }
    return replica.getSame() ? "same" : states.getAgreed() ? "DIFFERENT" : "?";
  }
}
