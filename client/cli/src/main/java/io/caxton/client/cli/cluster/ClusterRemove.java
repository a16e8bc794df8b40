package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "remove",
    description = "Permanently removes a node from the cluster. Its id must not be used again.",
    footer = {
      "",
      "A majority of the members must be running. If you are replacing the node, add the new node"
          + " first. In a local cluster, this command also stops the removed node and keeps its"
          + " folder.",
      "",
      "Example:",
      "  caxton cluster remove n1"
    })
final class ClusterRemove extends ClientCommand {
  @Parameters(paramLabel = "NODE", description = "The id of the node to remove.")
  private String id;

  @Override
  public int run(CaxtonClient client) throws IOException {
    long until = System.nanoTime() + connection.timeout().toNanos();
    List<NodeAddress> members = new Members(client, until, () -> {}).remove(id);
    if (!connection.remote()) {
      Optional<LocalCluster> local = LocalCluster.open(connection.dir());
      if (local.isPresent()) {
        local.get().forget(id, connection.timeout());
      }
    }
    print(
        () -> Json.object("members", members.stream().map(ProtoJson::of).toList()),
        () -> id + " is no longer a member; the members are " + Members.names(members));
    return ExitCode.OK;
  }
}
