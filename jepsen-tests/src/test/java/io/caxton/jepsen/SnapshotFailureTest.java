package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.TakeSnapshotRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("storage")
@Tag("long")
class SnapshotFailureTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldTellWhoAsksForASnapshotWhyItWasNotWritten() throws IOException {
    // given a node whose folder of snapshots is gone
    TestCluster cluster = clusters.of(1).start();
    TestNode node = cluster.awaitLeader();
    new Ask(clusters.closing(cluster.client())).submit("a", "q");
    Path snapshots = node.dataDir().resolve("snapshots");
    Path away = Files.move(snapshots, snapshots.resolveSibling("away"));
    TakeSnapshotRequest take = TakeSnapshotRequest.getDefaultInstance();

    // when, then
    assertThatThrownBy(() -> node.raw().cluster().takeSnapshot(take))
        .hasMessageContainingAll("was not written", snapshots.toString());
    Files.move(away, snapshots);
    Awaitility.await()
        .ignoreExceptions()
        .until(() -> node.raw().cluster().takeSnapshot(take).getSnapshotIndex() > 0);
  }
}
