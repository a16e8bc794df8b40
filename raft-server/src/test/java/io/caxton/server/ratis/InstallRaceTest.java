package io.caxton.server.ratis;

import static io.caxton.server.ratis.Lagging.fallBehind;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Ratis wakes the apply thread before it has reset its own log to an installed snapshot. */
@Tag("long")
class InstallRaceTest {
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
}
