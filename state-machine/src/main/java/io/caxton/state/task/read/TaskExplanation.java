package io.caxton.state.task.read;

import io.caxton.state.feed.Feed;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.order.VersionedCapability;
import io.caxton.state.queue.AgentTasks;
import io.caxton.state.route.Capabilities;
import io.caxton.state.task.Backoff;
import io.caxton.state.task.Compensations;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.ExplainTaskResponse;
import io.caxton.v1.Queue;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** Why a task is where it is, who could take it, and when something happens next. */
public final class TaskExplanation {
  /** How many agents that could take it are named. */
  static final int AGENTS_MAX = 100;

  private TaskExplanation() {}

  /**
   * Without the read info. Goes through the agents of the fleet; through its tasks only to find the
   * one that holds up an ordering key.
   *
   * @param waitingClaims how many wait for a task of its queue now; empty if that is not known here
   */
  public static ExplainTaskResponse of(
      State state, String fleet, Task task, OptionalInt waitingClaims) {
    return of(state, fleet, task, waitingClaims, agent -> false, agent -> false);
  }

  /**
   * Leaves out the agents that are known to serve only other queues. Those that are {@code full}
   * have no free slot.
   */
  public static ExplainTaskResponse of(
      State state,
      String fleet,
      Task task,
      OptionalInt waitingClaims,
      Predicate<Agent> elsewhere,
      Predicate<Agent> full) {
    Queue queue = state.queue(fleet, task.getQueue()).orElse(Queue.getDefaultInstance());
    ExplainTaskResponse.Builder answer =
        ExplainTaskResponse.newBuilder().setTask(Feed.strip(task)).setQueue(queue);
    boolean ended = TaskPhase.isFinished(task);
    List<String> capable = ended ? List.of() : able(state, fleet, VersionedCapability.of(task));
    List<String> able =
        capable.stream().filter(id -> !elsewhere.test(state.agents(fleet).get(id))).toList();
    int attemptsLeft = ended ? 0 : attemptsLeft(task, queue);
    answer
        .addAllAbleAgents(able.subList(0, Math.min(able.size(), AGENTS_MAX)))
        .setAbleAgentsTotal(able.size())
        .setAttemptsLeft(attemptsLeft);
    waitingClaims.ifPresent(answer::setWaitingClaims);
    TaskRemarks remarks = new TaskRemarks(state, fleet, task, queue);
    boolean allFull =
        allFull(state, fleet, able, task.getCapability())
            || able.stream().map(state.agents(fleet)::get).allMatch(full);
    answer.addAllRemarks(
        remarks.all(capable.size(), able.size(), allFull, attemptsLeft, waitingClaims));
    if (!ended && !task.hasPause()) {
      next(answer, state, task);
      answer.setNextWallMillis(
          sooner(
              answer.getNextWallMillis(), new RunWait(state.fleet(fleet), task).nextWallMillis()));
    }
    return answer.build();
  }

  /** The running agents that have the capability, if one is asked for, sorted by id. */
  static List<String> able(State state, String fleet, String capability) {
    List<String> able = new ArrayList<>();
    for (Agent agent : state.agents(fleet).values()) {
      if (agent.getState() == AgentState.AGENT_STATE_RUNNING
          && (capability.isEmpty()
              || VersionedCapability.offered(agent, Capabilities.all(agent))
                  .contains(capability))) {
        able.add(agent.getId());
      }
    }
    Collections.sort(able);
    return able;
  }

  /** Whether each of them runs as many tasks of the capability as it takes at once. */
  private static boolean allFull(State state, String fleet, List<String> able, String capability) {
    return !capability.isEmpty()
        && able.stream()
            .allMatch(
                id ->
                    AgentTasks.isFull(
                        state.agents(fleet).get(id), state.load(fleet, id), capability));
  }

  private static int attemptsLeft(Task task, Queue queue) {
    if (TaskPhase.isHeld(task)) {
      return 0;
    }
    int max =
        TaskPhase.isCompensating(task)
            ? Compensations.attemptsMax(task)
            : new Backoff(task.getRetry(), queue.getRetry()).attemptsMax();
    int running = TaskPhase.isGranted(task) ? 1 : 0;
    return Math.max(0, max + task.getAttemptsForgiven() - task.getAttemptsCharged() - running);
  }

  private static void next(ExplainTaskResponse.Builder answer, State state, Task task) {
    boolean awaitsDueTime = TaskPhase.awaitsDueTime(task);
    // In these two cases, reaching not_before_tick does not make the task ready.
    long delay = awaitsDueTime || !task.getWaitsFor().isEmpty() ? 0 : task.getNotBeforeTick();
    long tick = Math.max(delay, task.getLeaseUntilTick());
    if (task.getState() == TaskState.TASK_STATE_PENDING) {
      tick = sooner(tick, task.getAttempt() == 0 ? task.getStartByTick() : 0);
    }
    if (TaskPhase.isCompensating(task) && !TaskPhase.isGranted(task) && !TaskPhase.isHeld(task)) {
      tick = sooner(tick, task.getHoldAtTick());
    }
    tick = sooner(tick, task.getEndByTick());
    long wall = tick == 0 ? 0 : state.wallMillis() + tick - state.tick();
    long deadline =
        task.getState() == TaskState.TASK_STATE_PENDING ? task.getDeadlineWallMillis() : 0;
    if (deadline != 0 && (wall == 0 || deadline < wall)) {
      wall = deadline;
    }
    answer
        .setNextTick(tick)
        .setNextWallMillis(sooner(wall, awaitsDueTime ? task.getDueWallMillis() : 0));
  }

  /** The smaller one; 0 is none. */
  private static long sooner(long one, long other) {
    return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
  }
}
