package io.caxton.client.cli.cluster;

import io.caxton.client.ClusterNode;
import io.caxton.client.console.Table;
import io.caxton.v1.TakeSnapshotResponse;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

@Command(
    name = "snapshot",
    description = "Lets nodes write a snapshot now; ends when it is on their disks.",
    footer = {
      "",
      "They also do it by themselves (setting snapshot-log-bytes). After one a restart is quick.",
      "",
      "Example:",
      "  caxton cluster snapshot n1"
    })
final class ClusterSnapshot extends EachNode<TakeSnapshotResponse> {
  @Override
  CompletableFuture<TakeSnapshotResponse> ask(ClusterNode node, long position) {
    return node.takeSnapshot();
  }

  @Override
  Table table() {
    return new Table("NODE", ">POSITION", ">LOG INDEX");
  }

  @Override
  void row(Table table, String node, TakeSnapshotResponse taken) {
    table.row(node, taken.getPosition(), taken.getSnapshotIndex());
  }
}
