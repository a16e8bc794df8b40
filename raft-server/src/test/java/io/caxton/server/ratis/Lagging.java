package io.caxton.server.ratis;

import static org.awaitility.Awaitility.await;

import io.caxton.server.ratis.disk.LogFiles;
import java.io.IOException;

/** Leaves a node of a {@link TestCluster} behind the log of the others. */
final class Lagging {
  private Lagging() {}

  /** A stopped follower that needs what is in no other node's log any more. */
  static TestCluster.Node fallBehind(TestCluster cluster) throws Exception {
    cluster.write(1);
    TestCluster.Node absent = cluster.follower();
    cluster.awaitSame(absent);
    absent.stop();
    long behind = absent.state.position.index();
    writeLarge(cluster, 2, 60);
    cluster.takeSnapshots();
    writeLarge(cluster, 62, 60);
    cluster.takeSnapshots();
    for (TestCluster.Node node : cluster.nodes) {
      if (node != absent) {
        await().atMost(TestCluster.PATIENCE).until(() -> firstEntry(node) > behind + 1);
      }
    }
    return absent;
  }

  /** Enough to fill segments, so that there is something to purge. */
  static void writeLarge(TestCluster cluster, long from, int count) throws Exception {
    for (long tick = from; tick < from + count; tick++) {
      cluster.writeLarge(tick);
    }
  }

  static void awaitAllInLog(TestCluster.Node leader) {
    await()
        .atMost(TestCluster.PATIENCE)
        .until(
            () -> leader.consensus.gauges().get("raft_follower_lag_entries_max").getAsLong() == 0);
  }

  static long firstEntry(TestCluster.Node node) throws IOException {
    return new LogFiles(node.current()).segments().getFirst().start();
  }
}
