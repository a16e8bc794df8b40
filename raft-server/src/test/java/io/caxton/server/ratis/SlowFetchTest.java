package io.caxton.server.ratis;

import static io.caxton.server.ratis.Lagging.awaitAllInLog;
import static io.caxton.server.ratis.Lagging.fallBehind;
import static io.caxton.server.ratis.Lagging.writeLarge;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.ratis.disk.LogFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose log goes on while it waits for the snapshot before it. */
class SlowFetchTest {
  @TempDir Path directory;

  @Test
  @Tag("long")
  void shouldNotLeadBeforeItHasItsState() throws Exception {
    CountDownLatch fetched = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, 3).start();
        AutoCloseable release = fetched::countDown) {
      // given a node that has all of the log and waits for the snapshot before it
      TestCluster.Node absent = fallBehind(cluster);
      startFetchingUntil(absent, fetched);
      cluster.write(999);
      awaitAllInLog(cluster.leader());

      // when it is elected
      cluster
          .leader()
          .consensus
          .transferLeadership(Optional.of(absent.id))
          .get(30, TimeUnit.SECONDS);

      // then another one leads soon
      cluster.write(1000);
      assertThat(cluster.leader()).isNotSameAs(absent);

      // and it has its state in the end
      release.close();
      cluster.awaitSame(absent);
      assertThat(absent.halts).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void shouldNotKeepOnTheHeapWhatComesWhileItFetches() throws Exception {
    CountDownLatch fetched = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, 3).start();
        AutoCloseable release = fetched::countDown) {
      TestCluster.Node absent = fallBehind(cluster);
      startFetchingUntil(absent, fetched);
      writeLarge(cluster, 200, 60);
      awaitAllInLog(cluster.leader());
      long heapBytes = liveHeapBytes();
      long logBytes = logBytes(absent);

      writeLarge(cluster, 260, 240);
      awaitAllInLog(cluster.leader());

      long cameBytes = logBytes(absent) - logBytes;
      assertThat(cameBytes).isGreaterThan(100 << 20);
      assertThat(liveHeapBytes() - heapBytes).isLessThan(cameBytes / 2);
      release.close();
      cluster.awaitSame(absent);
    }
  }

  private static void startFetchingUntil(TestCluster.Node node, CountDownLatch fetched)
      throws Exception {
    node.beforeFetch =
        (at, manifest) -> {
          try {
            fetched.await();
          } catch (InterruptedException e) {
            throw new IOException(e);
          }
        };
    node.start();
  }

  private static long liveHeapBytes() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    return memory.getHeapMemoryUsage().getUsed();
  }

  private static long logBytes(TestCluster.Node node) throws IOException {
    return new LogFiles(node.current())
        .segments().stream().mapToLong(segment -> segment.file().toFile().length()).sum();
  }
}
