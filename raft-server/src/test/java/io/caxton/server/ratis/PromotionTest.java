package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.caxton.v1.NodeRole;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class PromotionTest {
  @TempDir Path directory;

  private final Logger division = (Logger) LoggerFactory.getLogger(RaftServer.Division.class);
  private final AtTheWorstMoment delay = new AtTheWorstMoment();

  @AfterEach
  void logAsBefore() {
    division.detachAppender(delay);
    division.setLevel(null);
    division.setAdditive(true);
  }

  @Test
  void shouldBecomeAVoterAlsoWhileItsElectionTimerWaitsForTheLock() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).start()) {
      cluster.write(1);
      TestCluster.Node added = cluster.add("promoted");
      added.start();
      cluster.leader().consensus.addListener(added.address).get(20, TimeUnit.SECONDS);
      cluster.awaitSame(added);
      delay.start();
      division.addAppender(delay);
      division.setAdditive(false);
      division.setLevel(Level.INFO);

      cluster.leader().consensus.promote(added.id).get(20, TimeUnit.SECONDS);
      cluster.write(2);

      cluster.awaitSame(added);
      assertThat(delay.times).hasPositiveValue();
      assertThat(added.consensus.status().role()).isEqualTo(NodeRole.NODE_ROLE_FOLLOWER);
      await().atMost(TestCluster.PATIENCE).until(PromotionTest::timerRuns);
    }
  }

  private static boolean timerRuns() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches("promoted@.*-FollowerState"))
        .anyMatch(thread -> thread.getState() != Thread.State.BLOCKED);
  }

  /** Ratis logs a new configuration under its lock, just before it changes the role. */
  private static final class AtTheWorstMoment extends UnsynchronizedAppenderBase<ILoggingEvent> {
    final AtomicInteger times = new AtomicInteger();

    @Override
    protected void append(ILoggingEvent event) {
      if (event.getFormattedMessage().matches("promoted@.*set configuration.*\\[], old=null}")) {
        await().atMost(TestCluster.PATIENCE).until(() -> !timerRuns());
        times.incrementAndGet();
      }
    }
  }
}
