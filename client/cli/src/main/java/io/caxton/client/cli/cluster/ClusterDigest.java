package io.caxton.client.cli.cluster;

import io.caxton.client.ClusterNode;
import io.caxton.client.console.Table;
import io.caxton.v1.GetDigestResponse;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

@Command(
    name = "digest",
    description =
        "Prints a digest (hash) of each node's state. Nodes at the same position (cluster-wide"
            + " revision) must have the same digest.",
    footer = {
      "",
      "To compare all nodes at one position while the cluster is taking writes, use 'caxton cluster"
          + " verify'."
    })
final class ClusterDigest extends EachNode<GetDigestResponse> {
  @Override
  CompletableFuture<GetDigestResponse> ask(ClusterNode node, long position) {
    return node.digest(position);
  }

  @Override
  Table table() {
    return new Table("NODE", ">POSITION", "DIGEST");
  }

  @Override
  void row(Table table, String node, GetDigestResponse state) {
    table.row(node, state.getPosition(), Long.toHexString(state.getDigest()));
  }
}
