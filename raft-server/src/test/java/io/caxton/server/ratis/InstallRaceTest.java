package io.caxton.server.ratis;

import static io.caxton.server.ratis.Lagging.fallBehind;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The apply thread resets the log to a fetched snapshot while other threads use the log. */
@Tag("long")
class InstallRaceTest {
  private static final String LOG_WORKER =
      "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker";

  @TempDir Path directory;
  private final Logger raftLog = (Logger) LoggerFactory.getLogger(RaftLog.class);
  private final AtomicInteger resets = new AtomicInteger();
  private volatile Thread applyThread;

  /**
   * Stops Ratis in the middle of its reset until the apply thread has either joined in or waits.
   */
  private final UnsynchronizedAppenderBase<ILoggingEvent> delay =
      new UnsynchronizedAppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getMessage().startsWith("syncWithSnapshot") && resets.incrementAndGet() == 1) {
            long resetter = Thread.currentThread().threadId();
            await()
                .atMost(Duration.ofSeconds(20))
                .until(() -> resets.get() > 1 || applyThreadWaitsFor(resetter));
          }
        }
      };

  private boolean applyThreadWaitsFor(long owner) {
    return applyThread != null
        && ManagementFactory.getThreadMXBean()
                .getThreadInfo(applyThread.threadId())
                .getLockOwnerId()
            == owner;
  }

  @AfterEach
  void restoreLogging() {
    raftLog.detachAppender(delay);
    raftLog.setLevel(null);
    raftLog.setAdditive(true);
  }

  @Test
  void shouldNotResetTheLogFromTwoThreads() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).start()) {
      TestCluster.Node absent = fallBehind(cluster);
      absent.beforeFetch = (at, manifest) -> applyThread = Thread.currentThread();
      delay.start();
      raftLog.addAppender(delay);
      raftLog.setAdditive(false);
      raftLog.setLevel(Level.DEBUG);

      absent.start();
      cluster.awaitSame(absent);

      assertThat(resets).hasValue(1);
      cluster.write(1000);
      cluster.awaitSame(absent);
      assertThat(absent.halts).isEmpty();
    }
  }

  @Test
  void shouldAcknowledgeAppendsAfterFetchingASnapshotBeyondItsPendingWrites() throws Exception {
    CompletableFuture<Void> fetch = new CompletableFuture<>();
    CompletableFuture<Void> disk = new CompletableFuture<>();
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    Logger worker = (Logger) LoggerFactory.getLogger(LOG_WORKER);
    try (TestCluster cluster = new TestCluster(directory, 3).start()) {
      try {
        // given a node whose disk stalls with writes pending while it fetches a snapshot
        TestCluster.Node absent = fallBehind(cluster);
        worker.setLevel(Level.INFO);
        worker.addAppender(
            onNewSegment(
                absent,
                () -> {
                  stalled.complete(null);
                  disk.join();
                }));
        absent.beforeFetch =
            (at, manifest) -> {
              applyThread = Thread.currentThread();
              fetch.join();
            };
        absent.start();
        cluster.write(1000);
        stalled.get(30, TimeUnit.SECONDS);

        // when the snapshot that it gets is newer than its whole log
        TestCluster.Node leader = cluster.leader();
        absent.consensus.cutOff(Set.of(leader.id), 60_000);
        cluster.write(1001);
        for (TestCluster.Node node : cluster.nodes) {
          if (node != absent) {
            cluster.awaitSame(node);
            node.consensus.takeSnapshot().get(30, TimeUnit.SECONDS);
          }
        }
        fetch.complete(null);
        cluster.awaitSame(absent);
        await().until(() -> applyThread.getState() == Thread.State.TIMED_WAITING);
        disk.complete(null);
        absent.consensus.cutOff(Set.of(), 0);

        // then it forms a majority with the leader
        cluster.nodes.stream()
            .filter(node -> node != leader && node != absent)
            .forEach(TestCluster.Node::stop);
        cluster.write(1002);
        cluster.awaitSame(absent);
        assertThat(absent.halts).isEmpty();
      } finally {
        fetch.complete(null);
        disk.complete(null);
        worker.detachAndStopAllAppenders();
        worker.setLevel(null);
      }
    }
  }

  /** Runs the action on the thread that writes the node's log. */
  private static Appender<ILoggingEvent> onNewSegment(TestCluster.Node node, Runnable action) {
    Appender<ILoggingEvent> appender =
        new UnsynchronizedAppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            String message = event.getFormattedMessage();
            if (message.startsWith(node.id) && message.contains("created new log segment")) {
              action.run();
            }
          }
        };
    appender.start();
    return appender;
  }
}
