package io.caxton.client.cli.cluster;

import io.caxton.client.ClusterNode;
import io.caxton.client.console.Table;
import io.caxton.v1.TakeSnapshotResponse;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

@Command(
    name = "snapshot",
    description = "Makes nodes write a snapshot now, and waits until it is on disk.",
    footer = {
      "",
      "A recent snapshot shortens a restart, because less of the log is replayed. Nodes also take"
          + " snapshots automatically (setting snapshot-log-bytes).",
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
