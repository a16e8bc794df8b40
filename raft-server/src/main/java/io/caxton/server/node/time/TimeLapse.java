package io.caxton.server.node.time;

import io.caxton.server.engine.LiveState;
import io.caxton.server.grpc.Api;
import io.caxton.server.node.background.Housekeeping;
import io.caxton.server.propose.LeaderClock;
import io.caxton.server.propose.Proposer;
import io.caxton.server.schedule.ScheduleProposer;
import io.caxton.state.frame.Priority;
import io.caxton.v1.AdvanceClockRequest;
import io.caxton.v1.AdvanceClockResponse;
import io.caxton.v1.Command;
import io.caxton.v1.Sweep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Lets the time of a cluster of one node pass as fast as its work allows: it goes from one moment
 * at which something is due to the next, and stands still while that is done and while connected
 * agents work. One call at a time.
 */
public final class TimeLapse {
  private static final long LOOK_NANOS = 20_000;
  private static final long DUE_NANOS_MAX = 10_000_000_000L;
  private static final int SWEEP_ITEMS_MAX = 1_000;

  private static final int PATIENCE_MILLIS = 10_000;

  /** The longest lease, so that a held task causes few steps. */
  private static final int HELD_LEASE_MILLIS = 3_600_000;

  private final LeaderClock clock;
  private final LongSupplier wallClock;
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
      LeaderClock clock, LongConsumer moveWall, Api.Node node, Api api, Housekeeping housekeeping) {
    this.clock = clock;
    this.moveWall = moveWall;
    wallClock = node.wallClock();
    proposer = node.proposer();
    state = node.engine().live();
    this.housekeeping = housekeeping;
    schedules = new ScheduleProposer(proposer, clock, state, Runnable::run);
    attendance = new Attendance(node.engine(), api);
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
  public void pass(Duration time, Duration patience) {
    run(new Advance(time.toMillis(), patience, true), () -> false);
  }

  /** Serves the AdvanceClock call. */
  public AdvanceClockResponse advance(AdvanceClockRequest request, BooleanSupplier cancelled) {
    int patienceMillis =
        request.getPatienceMillis() == 0 ? PATIENCE_MILLIS : request.getPatienceMillis();
    Advance advance =
        new Advance(
            request.getMillis(), Duration.ofMillis(patienceMillis), request.getExpireLeases());
    run(advance, cancelled);
    return AdvanceClockResponse.newBuilder()
        .setWallMillis(wallMillis())
        .addAllBusyAgents(advance.overtaken)
        .build();
  }

  /**
   * The time that tests see. Timers fire by the leader's clock, which follows the monotonic clock
   * and can be ahead of the node's. It is updated only when it is used, so it can also be behind.
   */
  public long wallMillis() {
    return Math.max(wallClock.getAsLong(), clock.wallMillis());
  }

  private synchronized void run(Advance advance, BooleanSupplier cancelled) {
    attendance.awaitNewcomers();
    advance.waitingSinceNanos = System.nanoTime();
    while (!advance.done && !cancelled.getAsBoolean()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new IllegalStateException("interrupted while advancing simulated time");
      }
      long leftMillis = advance.leftMillis;
      // A sweep between the check and the jump could wake a handler that the jump would overtake.
      housekeeping.between(advance::stepIfSettled);
      if (advance.leftMillis == leftMillis) {
        LockSupport.parkNanos(LOOK_NANOS);
      }
    }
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

  /** The progress of one call. */
  private final class Advance {
    private final long patienceNanos;
    private final boolean expireLeases;
    private final Set<Attendance.Instance> stuck = new HashSet<>();
    private final Set<String> overtaken = new TreeSet<>();
    private long leftMillis;
    private long waitingSinceNanos;
    private boolean done;

    Advance(long millis, Duration patience, boolean expireLeases) {
      leftMillis = millis;
      patienceNanos = patience.toNanos();
      this.expireLeases = expireLeases;
    }

    void stepIfSettled() {
      doDue();
      if (!isSettled()) {
        return;
      }
      done = leftMillis == 0;
      if (!done) {
        jump(Math.min(leftMillis, millisToNext()));
        waitingSinceNanos = System.nanoTime();
      }
    }

    /** Whether nothing is due and every agent is idle, except those that have taken too long. */
    private boolean isSettled() {
      long waited = System.nanoTime() - waitingSinceNanos;
      if (isDue()) {
        if (waited > DUE_NANOS_MAX + patienceNanos) {
          throw new IllegalStateException(
              "cannot advance simulated time: the node is not processing timers that are "
                  + "due and may have failed");
        }
        return false;
      }
      Set<Attendance.Instance> busy = attendance.busy();
      stuck.retainAll(busy);
      if (waited > patienceNanos) {
        stuck.addAll(busy);
        busy.forEach(agent -> overtaken.add(agent.id()));
      }
      return stuck.containsAll(busy);
    }

    private long millisToNext() {
      LeaderClock.Stamp now = clock.advance();
      long tick = Math.min(state.nextWorkTick(), attendance.nextLossTick(expireLeases));
      long wall = Math.min(state.nextDeadlineWallMillis(), state.nextScheduleWallMillis());
      return Math.max(0, Math.min(tick - now.tick(), wall - now.wallMillis()));
    }

    private void jump(long millis) {

      // Even a lease that has not ended is renewed, because its holder does not know of the jump.
      List<Command> renewals = new ArrayList<>(attendance.keepAlive(expireLeases));
      if (!expireLeases) {
        renewals.addAll(attendance.extendGrants(leftMillis == millis ? 0 : HELD_LEASE_MILLIS));
      }
      // A sweep that was stamped with the new time ahead of the renewals would expire the leases.
      boolean moved =
          proposer.firstInLine(
              () -> {
                moveWall.accept(millis);
                clock.moveOn(millis);
                return renewals.stream()
                    .map(renewal -> proposer.propose(renewal, Priority.FINISHING))
                    .toList();
              });
      if (moved) {
        leftMillis -= millis;
        doDue();
      }
    }
  }
}
