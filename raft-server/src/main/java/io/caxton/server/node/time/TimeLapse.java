package io.caxton.server.node.time;

import io.caxton.server.engine.Engine;
import io.caxton.server.engine.LiveState;
import io.caxton.server.grpc.Api;
import io.caxton.server.node.background.Housekeeping;
import io.caxton.server.propose.LeaderClock;
import io.caxton.server.propose.Proposer;
import io.caxton.server.schedule.ScheduleProposer;
import io.caxton.state.frame.Priority;
import io.caxton.v1.Command;
import io.caxton.v1.Sweep;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/**
 * Lets the time of a cluster of one node pass as fast as its work allows: it goes from one moment
 * at which something is due to the next, and stands still while that is done and while connected
 * agents work. One call at a time.
 */
public final class TimeLapse {
  private static final long LOOK_NANOS = 20_000;
  private static final long DUE_NANOS_MAX = 10_000_000_000L;
  private static final int SWEEP_ITEMS_MAX = 1_000;

  private final LeaderClock clock;
  private final LongConsumer moveWall;
  private final Proposer proposer;
  private final LiveState state;
  private final Housekeeping housekeeping;
  private final ScheduleProposer schedules;
  private final Attendance attendance;

  /**
   * @param moveWall moves the node's time of day on by so many milliseconds
   */
  public TimeLapse(
      LeaderClock clock,
      LongConsumer moveWall,
      Proposer proposer,
      Engine engine,
      Api api,
      Housekeeping housekeeping) {
    this.clock = clock;
    this.moveWall = moveWall;
    this.proposer = proposer;
    this.state = engine.live();
    this.housekeeping = housekeeping;
    schedules = new ScheduleProposer(proposer, clock, state, Runnable::run);
    attendance = new Attendance(engine, api);
  }

  /** The agent counts as dead from now on: its lease ends when time passes. */
  public void silence(String agentId) {
    attendance.silence(agentId);
  }

  /**
   * Returns when everything was done that came due within this time.
   *
   * @param patience an agent that works for longer without a pause is not waited for any more
   */
  public synchronized void pass(Duration time, Duration patience) {
    attendance.awaitNewcomers();
    Set<String> stuck = new HashSet<>();
    long left = time.toMillis();
    settle(stuck, patience);
    while (left > 0) {
      long step = Math.min(left, millisToNext());
      housekeeping.between(() -> moveOn(step));
      left -= step;
      settle(stuck, patience);
    }
  }

  private long millisToNext() {
    LeaderClock.Stamp now = clock.advance();
    long tick = Math.min(state.nextWorkTick(), attendance.nextLossTick());
    long wall = Math.min(state.nextDeadlineWallMillis(), state.nextScheduleWallMillis());
    return Math.max(0, Math.min(tick - now.tick(), wall - now.wallMillis()));
  }

  private void moveOn(long millis) {
    moveWall.accept(millis);
    clock.moveOn(millis);
    if (clock.advance().tick() >= state.nextDeadlineTick()) {
      // Before anything is ended: all this time they would have been renewed.
      attendance.keepAlive().forEach(this::propose);
    }
    doDue();
  }

  private void doDue() {
    LeaderClock.Stamp now = clock.advance();
    if (isSweepDue(now)) {
      propose(
          Command.newBuilder().setSweep(Sweep.newBuilder().setItemsMax(SWEEP_ITEMS_MAX)).build());
    }
    if (now.wallMillis() >= state.nextScheduleWallMillis()) {
      schedules.proposeDue(now.wallMillis());
    }
  }

  private boolean isSweepDue(LeaderClock.Stamp now) {
    return now.tick() >= state.nextDeadlineTick()
        || now.wallMillis() >= state.nextDeadlineWallMillis();
  }

  private boolean isDue() {
    LeaderClock.Stamp now = clock.advance();
    return isSweepDue(now) || now.wallMillis() >= state.nextScheduleWallMillis();
  }

  /** What is refused or lost is still due, and is proposed again. */
  private void propose(Command command) {
    proposer.propose(command, Priority.FINISHING);
  }

  /** Returns when nothing is due and no agent works, but for those that are stuck. */
  private void settle(Set<String> stuck, Duration patience) {
    long began = System.nanoTime();
    while (true) {
      housekeeping.between(this::doDue);
      Set<String> busy = attendance.busy();
      stuck.retainAll(busy);
      boolean due = isDue();
      if (!due && stuck.containsAll(busy)) {
        return;
      }
      long waited = System.nanoTime() - began;
      if (!due && waited > patience.toNanos()) {
        stuck.addAll(busy);
        return;
      }
      if (due && waited > Math.max(DUE_NANOS_MAX, patience.toNanos())) {
        throw new IllegalStateException(
            "cannot advance simulated time: the node is not processing timers that are "
                + "due and may have failed");
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while advancing simulated time");
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }
}
