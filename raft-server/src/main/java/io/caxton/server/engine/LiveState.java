package io.caxton.server.engine;

import io.caxton.server.propose.LeaderClock;
import io.caxton.server.propose.Sweeper;
import io.caxton.server.schedule.ScheduleProposer;
import io.caxton.state.StateMachine;
import io.caxton.state.schedule.DueSchedule;
import io.caxton.v1.Criticality;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.Quota;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.ScrubState;
import io.caxton.v1.Sweep;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Small questions to the state as it is now: what is ready, who has room, when something is due.
 * Any thread; no view is frozen for them.
 */
public final class LiveState
    implements Sweeper.Deadlines, ScheduleProposer.Schedules, Leadership.StateTime {
  private final ReentrantLock stateLock;
  private final Supplier<StateMachine> machine;

  // Written under the state lock, read anywhere.
  private volatile long appliedTick;
  private volatile long appliedWallMillis;
  private volatile boolean degraded;
  private volatile Map<String, Quota> quotas = Map.of();
  private volatile long nextDeadlineTick = Long.MAX_VALUE;
  private volatile long nextDeadlineWallMillis = Long.MAX_VALUE;
  private volatile long nextScheduleWallMillis = Long.MAX_VALUE;

  private volatile LastWrite inherited = new LastWrite(0, false);

  /**
   * @param wallMillis 0 if nothing was ever written
   * @param ticking something waited for the tick, so a leader wrote every second while it could
   */
  public record LastWrite(long wallMillis, boolean ticking) {}

  LiveState(ReentrantLock stateLock, Supplier<StateMachine> machine) {
    this.stateLock = stateLock;
    this.machine = machine;
  }

  /** After each record, under the state lock. */
  void applied(StateMachine now) {
    appliedTick = now.tick();
    appliedWallMillis = now.wallMillis();
    degraded = now.isDegraded();
    quotas = now.quotas();
    nextDeadlineTick = now.nextDeadlineTick();
    nextDeadlineWallMillis = now.nextDeadlineWallMillis();
    nextScheduleWallMillis = now.nextScheduleWallMillis();
  }

  /** This node has applied all of earlier leaders, and proposed nothing yet. */
  void tookOver() {
    inherited = new LastWrite(appliedWallMillis, nextDeadlineTick != Long.MAX_VALUE);
  }

  /** The last record before this node last began to lead. */
  public LastWrite inherited() {
    return inherited;
  }

  private <T> T ask(Function<StateMachine, T> question) {
    stateLock.lock();
    try {
      return question.apply(machine.get());
    } finally {
      stateLock.unlock();
    }
  }

  /** A corrupt page starts the replacement of the state, and must not end the asking thread. */
  private <T> T askDisk(Function<StateMachine, T> question, T ifCorrupt) {
    try {
      return ask(question);
    } catch (UncheckedIOException reported) {
      return ifCorrupt;
    }
  }

  /** Whether what is of low criticality waits. */
  public boolean isDegraded() {
    return degraded;
  }

  /** The fleets that have a quota. Takes no lock. */
  public Map<String, Quota> quotas() {
    return quotas;
  }

  @Override
  public long limitedBytes(String fleet) {
    return quotas.getOrDefault(fleet, Quota.getDefaultInstance()).getStoredBytes() == 0
        ? 0
        : ask(StateMachine::freeze).fleet(fleet).storedBytes();
  }

  public ScrubState scrub() {
    return ask(StateMachine::scrub);
  }

  /** See {@link StateMachine#scrubbedPosition}. */
  public long scrubbedPosition() {
    return ask(StateMachine::scrubbedPosition);
  }

  /** About what of the heap the state takes. */
  public long bytes() {
    return ask(StateMachine::stateBytes);
  }

  /** Whether the queue would grant a task now that asks for this capability, or "" for none. */
  public boolean hasReady(String fleet, String queue, String capability) {
    return askDisk(state -> state.hasReady(fleet, queue, capability), false);
  }

  /** See {@link StateMachine#headSubmittedWallMillis}. */
  public long headSubmittedWallMillis(String fleet, String queue) {
    return askDisk(state -> state.headSubmittedWallMillis(fleet, queue), Long.MAX_VALUE);
  }

  /** The task and the position at which it was read; empty if it is unknown or unreadable. */
  public Optional<GetTaskResponse> task(String fleet, String taskId) {
    return askDisk(
        state ->
            state
                .task(fleet, taskId)
                .map(
                    task ->
                        GetTaskResponse.newBuilder()
                            .setTask(task)
                            .setInfo(
                                ReadInfo.newBuilder()
                                    .setPosition(state.position())
                                    .setTickMillis(state.tick()))
                            .build()),
        Optional.empty());
  }

  /** What the agent can do. */
  public Set<String> capabilities(String fleet, String agentId) {
    return ask(state -> state.capabilities(fleet, agentId));
  }

  /** The same, without that of which it runs as many tasks as it takes at once. */
  public Set<String> freeCapabilities(String fleet, String agentId) {
    return ask(state -> state.freeCapabilities(fleet, agentId));
  }

  public boolean startsRuns(String fleet, String queue, String agentId) {
    return ask(state -> state.startsRuns(fleet, queue, agentId));
  }

  public boolean isAtPayloadLimit(String fleet, String agentId) {
    return ask(state -> state.isAtPayloadLimit(fleet, agentId));
  }

  /** Whether the agent's inbox has a message to deliver. */
  public boolean hasMessages(String fleet, String agentId) {
    return askDisk(state -> state.hasMessages(fleet, agentId), false);
  }

  /** How many more agents of this criticality may begin to recover. */
  public int recoveryPlaces(Criticality criticality) {
    return ask(state -> state.recoveryPlaces(criticality));
  }

  /** Whether the agent has one of these places already. */
  public boolean isRecovering(String fleet, String agentId) {
    return ask(state -> state.isRecovering(fleet, agentId));
  }

  @Override
  public LeaderClock.Stamp lastApplied() {
    return ask(state -> new LeaderClock.Stamp(state.tick(), state.wallMillis()));
  }

  @Override
  public long appliedTick() {
    return appliedTick;
  }

  /** See {@link StateMachine#nextWorkTick}. */
  public long nextWorkTick() {
    return ask(StateMachine::nextWorkTick);
  }

  @Override
  public long nextDeadlineTick() {
    return nextDeadlineTick;
  }

  @Override
  public long nextDeadlineWallMillis() {
    return nextDeadlineWallMillis;
  }

  @Override
  public long nextLeftoverTick(Sweep sweep) {
    return ask(state -> state.nextLeftoverTick(sweep));
  }

  @Override
  public long nextScheduleWallMillis() {
    return nextScheduleWallMillis;
  }

  @Override
  public List<DueSchedule> dueSchedules(long wallMillis, int max) {
    return ask(state -> state.dueSchedules(wallMillis, max));
  }
}
