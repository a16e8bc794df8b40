package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class HurryTest {
  private static final int WRITES = 101;

  @TempDir Path directory;

  @Test
  void shouldTellAFollowerAtOnceWhereReadersWait() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).start()) {
      TestCluster.Node follower = cluster.follower();
      long lazy = medianNanosUntilApplied(cluster, follower, () -> {});

      long hurried = medianNanosUntilApplied(cluster, follower, follower.consensus::hurry);

      assertThat(hurried).isLessThan(lazy / 2);
    }
  }

  private static long medianNanosUntilApplied(
      TestCluster cluster, TestCluster.Node follower, Runnable waits) throws Exception {
    TestCluster.Node leader = cluster.leader();
    long[] nanos = new long[WRITES];
    for (int i = 0; i < WRITES; i++) {
      leader.propose(i).get(10, TimeUnit.SECONDS);
      long committed = System.nanoTime();
      int records = leader.state.ticks().size();
      waits.run();
      while (follower.state.ticks().size() < records) {
        assertThat(System.nanoTime() - committed).isLessThan(TestCluster.PATIENCE.toNanos());
        LockSupport.parkNanos(100_000);
      }
      nanos[i] = System.nanoTime() - committed;
    }
    Arrays.sort(nanos);
    return nanos[WRITES / 2];
  }
}
