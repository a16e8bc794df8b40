package io.caxton.server.propose;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.caxton.state.result.Result;
import io.caxton.v1.Reply;
import io.caxton.v1.Sweep;
import io.caxton.v1.Swept;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SweeperTest {
  private static final Sweep KEPT = Sweep.newBuilder().setIdleQueueMillis(5_000).build();

  private final AtomicLong nanos = new AtomicLong();
  private final FakeConsensus consensus = new FakeConsensus();
  private final LeaderClock clock = new LeaderClock(nanos::get, () -> 1_000_000);
  private final Proposer proposer =
      new Proposer(
          consensus,
          clock,
          new Proposer.Bounds(8, 65_536, 1_000_000, 1_000),
          Runnable::run,
          (task, delayNanos) -> {},
          effect -> {},
          nanos::get,
          new MetricRegistry());
  private long nextLeftoverTick = Long.MAX_VALUE;
  private long silenceMillis;
  private boolean snapshotBehind;
  private final Sweeper sweeper =
      new Sweeper(
          proposer,
          clock,
          new Sweeper.Deadlines() {
            @Override
            public long appliedTick() {
              return 100;
            }

            @Override
            public long nextDeadlineTick() {
              return Long.MAX_VALUE;
            }

            @Override
            public long nextDeadlineWallMillis() {
              return Long.MAX_VALUE;
            }

            @Override
            public long nextLeftoverTick(Sweep sweep) {
              assertThat(sweep.getIdleQueueMillis()).isEqualTo(5_000);
              return nextLeftoverTick;
            }
          },
          () -> snapshotBehind,
          () -> silenceMillis,
          500,
          KEPT);

  @BeforeEach
  void leads() {
    clock.start(100, 1_000_000);
    proposer.open(3);
  }

  @Test
  void shouldForgetWhatNothingNeedsWithItsOwnTimes() {
    // given nothing is due
    nextLeftoverTick = 101;
    sweeper.lookForLeftovers();
    assertThat(proposed()).isEmpty();

    // when
    nextLeftoverTick = 100;
    sweeper.lookForLeftovers();
    sweeper.lookForLeftovers();

    // then one at a time, and bounded
    assertThat(proposed()).containsExactly(KEPT.toBuilder().setItemsMax(Sweeper.ITEMS_MAX).build());
  }

  @Test
  void shouldForgetNothingWhileNoMajorityAnswers() {
    nextLeftoverTick = 0;
    silenceMillis = 501;
    sweeper.lookForLeftovers();

    assertThat(proposed()).isEmpty();
  }

  @Test
  void shouldContinueAfterAFullSweepOnly() {
    nextLeftoverTick = 0;
    sweeper.lookForLeftovers();

    applyLast(Sweeper.ITEMS_MAX);
    applyLast(Sweeper.ITEMS_MAX - 1);

    assertThat(proposed()).hasSize(2);
  }

  @Test
  void shouldWaitForTheTimerWhileTheSnapshotIsBehind() {
    nextLeftoverTick = 0;
    snapshotBehind = true;
    sweeper.lookForLeftovers();

    applyLast(Sweeper.ITEMS_MAX);

    assertThat(proposed()).hasSize(1);
  }

  private void applyLast(int items) {
    FakeConsensus.Entry entry = consensus.log.getLast();
    Reply reply = Reply.newBuilder().setSweep(Swept.newBuilder().setItems(items)).build();
    ((Batch) entry.proposal())
        .accept(0, new Result(1, false, reply, List.of(), List.of(), List.of()));
    entry.applied().complete(null);
  }

  private List<Sweep> proposed() {
    return consensus.log.stream()
        .flatMap(entry -> ((Batch) entry.proposal()).record().getCommandsList().stream())
        .map(command -> command.getSweep())
        .toList();
  }
}
