package io.caxton.server.propose;

import io.caxton.server.error.Fatal;
import io.caxton.state.frame.Priority;
import io.caxton.v1.Command;
import io.caxton.v1.NoOp;
import io.caxton.v1.Sweep;
import io.caxton.v1.Swept;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader only: proposes a sweep when something is due, in bounded batches, one at a time; and moves
 * the replicated tick on while anything waits for it, so that a new leader loses at most a second.
 * Called from one timer thread.
 */
public final class Sweeper {
  private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);
  static final int ITEMS_MAX = 1_000;
  static final long TICK_LAG_MILLIS_MAX = 1_000;

  /** Followers compact at their own pace, and may need the log to advance for this much longer. */
  private static final long RECLAIM_MILLIS = 300_000;

  /** What the state says about time; read at any moment. */
  public interface Deadlines {
    long appliedTick();

    /** Long.MAX_VALUE if nothing waits. */
    long nextDeadlineTick();

    /** Long.MAX_VALUE if nothing waits. */
    long nextDeadlineWallMillis();

    /**
     * When this sweep could forget what nothing needs any more; Long.MAX_VALUE if there is none.
     */
    long nextLeftoverTick(Sweep sweep);
  }

  private final Proposer proposer;
  private final LeaderClock clock;
  private final Deadlines deadlines;
  private final BooleanSupplier snapshotBehind;
  private final LongSupplier quorumSilenceMillis;
  private final long silenceMillisMax;
  private final Sweep leftovers;
  private volatile boolean underWay;
  private long reclaimUntilTick;
  private LeaderClock.Stamp looked = new LeaderClock.Stamp(0, 0);

  /**
   * @param leftovers how long what nothing needs any more is kept
   */
  public Sweeper(
      Proposer proposer,
      LeaderClock clock,
      Deadlines deadlines,
      BooleanSupplier snapshotBehind,
      LongSupplier quorumSilenceMillis,
      long silenceMillisMax,
      Sweep leftovers) {
    this.proposer = proposer;
    this.clock = clock;
    this.deadlines = deadlines;
    this.snapshotBehind = snapshotBehind;
    this.quorumSilenceMillis = quorumSilenceMillis;
    this.silenceMillisMax = silenceMillisMax;
    this.leftovers = leftovers.toBuilder().setItemsMax(ITEMS_MAX).build();
  }

  /** Forgets a sweep of an earlier leadership. */
  public void start() {
    underWay = false;
  }

  /** One look; call it every 50 ms or so while leading. */
  public void look() {
    if (quorumSilenceMillis.getAsLong() > silenceMillisMax) {
      clock.skip();
      return;
    }
    LeaderClock.Stamp now = clock.advance();
    looked = now;
    if (underWay) {
      return;
    }
    if (now.tick() >= deadlines.nextDeadlineTick()
        || now.wallMillis() >= deadlines.nextDeadlineWallMillis()) {
      propose(Command.newBuilder().setSweep(Sweep.newBuilder().setItemsMax(ITEMS_MAX)).build());
    } else if (deadlines.nextDeadlineTick() != Long.MAX_VALUE
        && now.tick() - deadlines.appliedTick() > TICK_LAG_MILLIS_MAX) {
      propose(Command.newBuilder().setNoOp(NoOp.getDefaultInstance()).build());
    }
  }

  /** As {@link #look}, for what nothing needs any more; nobody waits for it: every second or so. */
  public void lookForLeftovers() {
    if (!underWay
        && quorumSilenceMillis.getAsLong() <= silenceMillisMax
        && clock.advance().tick() >= deadlines.nextLeftoverTick(leftovers)) {
      propose(Command.newBuilder().setSweep(leftovers).build());
    }
  }

  /**
   * A node deletes a file only after two further snapshots, each of which needs a new log entry.
   *
   * @param reclaiming whether this node has such files
   */
  public void advanceIdleLog(boolean reclaiming) {
    if (reclaiming) {
      reclaimUntilTick = looked.tick() + RECLAIM_MILLIS;
    }
    if (!underWay
        && looked.tick() < reclaimUntilTick
        && looked.tick() - deadlines.appliedTick() > TICK_LAG_MILLIS_MAX) {
      propose(Command.newBuilder().setNoOp(NoOp.getDefaultInstance()).build());
    }
  }

  /** The time until the next timer on the wall clock, unless a sweep is in flight; any thread. */
  public long nanosUntilDue() {
    return underWay ? Long.MAX_VALUE : clock.nanosUntil(deadlines.nextDeadlineWallMillis());
  }

  /** Whether a sweep will have something to do so soon after the last look. */
  public boolean isDueWithin(long millis) {
    return looked.tick() + millis >= deadlines.nextDeadlineTick()
        || looked.wallMillis() + millis >= deadlines.nextDeadlineWallMillis();
  }

  /**
   * A full batch is followed by the next without waiting for the timer. Only one is in flight, so
   * other writes are applied between them.
   */
  private boolean continuesAfter(Swept swept) {
    return swept.getItems() == ITEMS_MAX
        && !snapshotBehind.getAsBoolean()
        && quorumSilenceMillis.getAsLong() <= silenceMillisMax;
  }

  private void propose(Command command) {
    underWay = true;
    proposer
        .propose(command, Priority.FINISHING)
        .whenComplete(
            Fatal.guard(
                (result, failure) -> {
                  if (failure == null && continuesAfter(result.reply().getSweep())) {
                    propose(command);
                    return;
                  }
                  underWay = false;
                  if (failure != null) {
                    LOG.debug(
                        "the command that processes expired timers was not applied, will retry: {}",
                        failure.getMessage());
                  }
                }));
  }
}
