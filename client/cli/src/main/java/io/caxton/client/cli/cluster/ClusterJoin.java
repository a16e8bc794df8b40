package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "join",
    description = {
      "Starts a new node on this machine and adds it to a local cluster.",
      "The node joins as a listener (non-voting member) and becomes a voter once it has caught up."
    },
    footer = {
      "",
      "A node that lost its disk must join under a new id. For a node on another machine, use"
          + " 'caxton cluster add'.",
      "",
      "Example:",
      "  caxton cluster join n4"
    })
final class ClusterJoin extends LocalCommand {
  @Parameters(
      paramLabel = "NODE",
      description = "The new node's id, which this cluster must never have used.")
  private String id;

  @Override
  public Integer call() throws IOException {
    LocalCluster cluster = cluster();
    if (cluster.find(id).isPresent()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the node '" + id + "' already exists",
          "Choose a node id that this cluster has never used.");
    }
    long until = System.nanoTime() + timeout.toNanos();
    LocalNode node = cluster.join(id);
    NodeAddress address =
        NodeAddress.newBuilder()
            .setNodeId(id)
            .setClientAddress(node.place().clientAddress())
            .setRaftAddress(node.place().raftAddress())
            .setListener(true)
            .build();
    try (CaxtonClient client = client(cluster)) {
      List<NodeAddress> members = new Members(client, until, () -> requireAlive(node)).add(address);
      print(
          () -> Json.object("members", members.stream().map(ProtoJson::of).toList()),
          () -> id + " is now a voter; the members are " + Members.names(members));
    }
    return ExitCode.OK;
  }

  static void requireAlive(LocalNode node) {
    try {
      if (node.process().isEmpty()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "the server " + node.id() + " exited. Its log ends with:\n" + node.lastWords(5),
            "The full log is in " + node.log() + ".");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
