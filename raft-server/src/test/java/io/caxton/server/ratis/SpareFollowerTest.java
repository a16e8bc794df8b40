package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class SpareFollowerTest {
  private static final int WRITES = 101;

  /** Below the rest of a spare follower: writes that waited for that would all take longer. */
  private static final long FASTEST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(15);

  @TempDir Path directory;

  @Test
  void shouldCommitWithoutARestWhicheverFollowerIsLeft() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).start()) {
      TestCluster.Node leader = cluster.leader();
      List<TestCluster.Node> followers =
          cluster.nodes.stream().filter(node -> node != leader).toList();
      for (TestCluster.Node follower : followers) {
        fastQuarterNanos(cluster);
        follower.stop();

        assertThat(fastQuarterNanos(cluster)).isLessThan(FASTEST_NANOS_MAX);

        follower.start();
        cluster.awaitSame(follower);
      }
    }
  }

  private static long fastQuarterNanos(TestCluster cluster) throws Exception {
    TestCluster.Node leader = cluster.leader();
    long[] nanos = new long[WRITES];
    for (int i = 0; i < WRITES; i++) {
      long began = System.nanoTime();
      leader.propose(i).get(10, TimeUnit.SECONDS);
      nanos[i] = System.nanoTime() - began;
    }
    Arrays.sort(nanos);
    return nanos[WRITES / 4];
  }
}
