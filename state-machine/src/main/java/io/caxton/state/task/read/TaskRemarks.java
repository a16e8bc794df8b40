package io.caxton.state.task.read;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.order.TurnKeys;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.Queue;
import io.caxton.v1.StoredTurn;
import io.caxton.v1.Task;
import io.caxton.v1.TaskRemark;
import io.caxton.v1.TaskRemark.Kind;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** Says in words why a task waits, runs or has ended. */
final class TaskRemarks {
  private final State state;
  private final String fleet;
  private final Task task;
  private final Queue queue;
  private final List<TaskRemark> remarks = new ArrayList<>();

  TaskRemarks(State state, String fleet, Task task, Queue queue) {
    this.state = state;
    this.fleet = fleet;
    this.task = task;
    this.queue = queue;
  }

  List<TaskRemark> all(
      int capableAgents,
      int ableAgents,
      boolean allFull,
      int attemptsLeft,
      OptionalInt waitingClaims) {
    if (TaskPhase.isFinished(task)) {
      if (TaskPhase.isDeadLetter(task) && !task.getRunId().isEmpty()) {
        say(Kind.KIND_ENDED, "The task is DEAD until an operator resumes or redrives it.");
      } else {
        say(Kind.KIND_ENDED, "The task is %s, which is a final state.", name(task.getState()));
      }
      lastFailure();
      return remarks;
    }
    if (state.header().getRestore().getPaused()) {
      say(
          Kind.KIND_CLUSTER_PAUSED,
          "The cluster has been paused since its restore. Resume it with 'caxton cluster resume'.");
    }
    if (task.hasPause()) {
      say(
          Kind.KIND_PAUSED,
          "%s. Resume it with 'caxton run resume %s'.",
          task.getPause().getAfterFailure()
              ? "The task has paused instead of failing"
              : "An operator has paused the task",
          task.getId());
      if (TaskPhase.isGranted(task)) {
        running();
      }
      lastFailure();
      return remarks;
    }
    if (TaskPhase.isHeld(task)) {
      held();
    } else if (TaskPhase.isGranted(task)) {
      running();
    } else if (!task.getWaitsFor().isEmpty()) {
      new RunWait(state.fleet(fleet), task)
          .sentences()
          .forEach(text -> say(Kind.KIND_SUSPENDED, "%s", text));
      unfitCharge();
    } else {
      pending();
      takers(capableAgents, ableAgents, allFull, waitingClaims);
    }
    if (TaskPhase.isCompensating(task)) {
      compensation(attemptsLeft);
    } else {
      deadline();
      attempts(attemptsLeft);
    }
    if (task.hasSuspicion()) {
      say(
          Kind.KIND_SUSPECTED,
          "The run has made no progress since it lost its worker. Such runs are retried apart, to"
              + " find one that crashes workers.");
    }
    if (!task.getProgress().isEmpty()) {
      say(Kind.KIND_PROGRESS, "Last reported progress: %s", task.getProgress());
    }
    lastFailure();
    return remarks;
  }

  private void held() {
    say(
        Kind.KIND_HELD,
        "This compensation task has been held for %d ms because it ran out of attempts, failed"
            + " permanently or took too long. No agent receives it until an operator resolves it as"
            + " \"retry\" or \"done\".",
        state.tick() - task.getHeldTick());
  }

  private void compensation(int attemptsLeft) {
    String what =
        String.format(
            Locale.ROOT,
            "This compensation task undoes task \"%s\" and must complete",
            task.getCompensatesTaskId());
    if (TaskPhase.isHeld(task)) {
      say(Kind.KIND_COMPENSATION, "%s.", what);
      return;
    }
    int failures = attemptsLeft + (TaskPhase.isGranted(task) ? 1 : 0);
    add(
        Kind.KIND_COMPENSATION,
        String.format(
            Locale.ROOT,
            "%s. It will be held for an operator after %d more failures, or if it has not completed"
                + " in %d ms.",
            what,
            failures,
            Math.max(0, task.getHoldAtTick() - state.tick())),
        task.getHoldAtTick());
  }

  /** Reports a charge that can never be reserved, and returns whether there is one. */
  private boolean unfitCharge() {
    Optional<UnfitCharge> unfit = UnfitCharge.of(state.fleet(fleet), task);
    unfit.ifPresent(charge -> add(Kind.KIND_NEVER_FITS_BUDGET, charge.explanation(), 0));
    return unfit.isPresent();
  }

  private void pending() {
    if (task.getUndecryptable()) {
      say(
          Kind.KIND_DELAYED,
          "Agent \"%s\" released the task without using an attempt, because it cannot decrypt a"
              + " value. Its log has the details. Check the workers' CAXTON_ENCRYPTION_KEY_FILE or"
              + " payload codec.",
          task.getAgentId());
    }
    long until = task.getNotBeforeTick();
    boolean unfit = unfitCharge();
    if (until == 0 && (gate() || unfit)) {
      others();
    } else if (until == 0) {
      say(
          Kind.KIND_READY,
          "The task is ready and is waiting for an agent to claim it from queue \"%s\".",
          task.getQueue());
      others();
    } else if (TaskPhase.awaitsDueTime(task)) {
      long due = task.getDueWallMillis();
      remarks.add(
          TaskRemark.newBuilder()
              .setKind(Kind.KIND_DELAYED)
              .setText("The task is due at " + WaitWords.time(due) + ".")
              .setUntilWallMillis(due)
              .build());
    } else if (task.getFailuresCount() > 0
        && task.getFailuresList().getLast().getFence() == task.getFence()) {
      add(
          Kind.KIND_BACKOFF,
          String.format(
              Locale.ROOT,
              "Attempt %d failed; the task can be retried in %d ms.",
              task.getAttempt(),
              Math.max(0, until - state.tick())),
          until);
    } else {
      add(
          Kind.KIND_DELAYED,
          String.format(
              Locale.ROOT,
              "The task is delayed for another %d ms.",
              Math.max(0, until - state.tick())),
          until);
    }
  }

  /** Whether its queue's policy holds it, which is said then. */
  private boolean gate() {
    int before = remarks.size();
    if (queue.getPaused()) {
      say(
          Kind.KIND_QUEUE_PAUSED,
          "Queue \"%s\" is paused, so no agent receives its tasks. Resume it with 'caxton queue"
              + " resume'.",
          queue.getName());
    }
    DegradedRemark.of(state, fleet, task, queue).ifPresent(remarks::add);
    if (queue.getRunningMax() != 0 && queue.getRunningTasks() >= queue.getRunningMax()) {
      say(
          Kind.KIND_QUEUE_BUSY,
          "The task's queue is at its concurrency limit, with %d running.",
          queue.getRunningTasks());
    }
    fairnessLimit();
    rate();
    // While none is blocked there is nothing to look for.
    if (!task.getOrderingKey().isEmpty() && queue.getBlockedTasks() > 0) {
      state
          .tasks(fleet)
          .scan(TaskKeys.lane(task).build())
          .findFirst()
          .filter(first -> !first.getId().equals(task.getId()))
          .ifPresent(this::orderingKey);
    }
    return remarks.size() > before;
  }

  private void fairnessLimit() {
    StoredTurn turn = state.fleet(fleet).rows(FleetTable.TURNS).get(TurnKeys.id(task));
    if (turn != null && turn.getAtLimit()) {
      say(
          Kind.KIND_FAIRNESS_KEY_BUSY,
          "Fairness key \"%s\" is at the queue's concurrency limit of %d per key.",
          task.getFairnessKey(),
          queue.getRunningMaxPerKey());
    }
  }

  private boolean takesTurns() {
    return !task.getFairnessKey().isEmpty()
        || state
            .tasks(fleet)
            .scan(TaskKeys.inQueue(TaskKeys.FAIR, task.getQueue()).build())
            .findAny()
            .isPresent();
  }

  private void orderingKey(Task first) {
    remarks.add(
        TaskRemark.newBuilder()
            .setKind(Kind.KIND_ORDERING_KEY)
            .setText(
                String.format(
                    Locale.ROOT,
                    "The task is waiting for task \"%s\", which is %s and is first in line for the"
                        + " ordering key \"%s\".",
                    first.getId(),
                    first.hasPause() ? "paused" : name(first.getState()),
                    task.getOrderingKey()))
            .setTaskId(first.getId())
            .build());
  }

  private void rate() {
    if (queue.getRateTasks() == 0) {
      return;
    }
    long missing = queue.getRatePeriodMillis() - queue.getRateLevel();
    long at = queue.getRateTick() + Math.ceilDiv(missing, (long) queue.getRateTasks());
    if (at > state.tick()) {
      add(
          Kind.KIND_QUEUE_RATE,
          String.format(
              Locale.ROOT,
              "The task's queue has reached its rate limit of %d per %d ms. The next task can start"
                  + " in %d ms.",
              queue.getRateTasks(),
              queue.getRatePeriodMillis(),
              at - state.tick()),
          at);
    }
  }

  private void others() {
    if (queue.getPendingTasks() > 1) {
      say(
          Kind.KIND_BEHIND_OTHERS,
          "Other pending tasks in the queue: %d. Tasks with a higher priority start first, and"
              + " tasks with equal priority %s.",
          queue.getPendingTasks() - 1,
          takesTurns() ? "take turns by fairness key" : "start in queue order");
    }
  }

  private void takers(
      int capableAgents, int ableAgents, boolean allFull, OptionalInt waitingClaims) {
    if (ableAgents == 0 && !task.getVersion().isEmpty()) {
      say(
          Kind.KIND_NO_AGENT,
          "The run is pinned to version \"%s\", which has no worker. Start one, or use 'caxton run"
              + " move'.",
          task.getVersion());
    } else if (capableAgents == 0) {
      say(
          Kind.KIND_NO_AGENT,
          task.getCapability().isEmpty()
              ? "No agent is running in this fleet."
              : "No agent with capability \""
                  + task.getCapability()
                  + "\" is running in this fleet.");
    } else if (ableAgents == 0) {
      say(
          Kind.KIND_NO_CLAIM,
          "No agent is asking for tasks from this queue, because the agents serve only other"
              + " queues. Start one for queue \"%s\".",
          task.getQueue());
    } else if (allFull && task.getCapability().isEmpty()) {
      say(
          Kind.KIND_AGENTS_FULL,
          "Every agent (%d) that serves queue \"%s\" is at its concurrency limit. Raise the"
              + " workers' concurrency, or start more workers.",
          ableAgents,
          task.getQueue());
    } else if (allFull) {
      say(
          Kind.KIND_AGENTS_FULL,
          "Every running agent (%d) with capability \"%s\" is at its concurrency limit. The task"
              + " can start when one of their tasks finishes.",
          ableAgents,
          task.getCapability());
    } else if (task.getNotBeforeTick() == 0
        && waitingClaims.isPresent()
        && waitingClaims.getAsInt() == 0) {
      say(
          Kind.KIND_NO_CLAIM,
          "No agent is asking for tasks from this queue right now. The agents are busy or serve"
              + " other queues.");
    }
  }

  private void running() {
    String id = task.getAgentId();
    remarks.add(
        TaskRemark.newBuilder()
            .setKind(Kind.KIND_RUNNING)
            .setText(
                String.format(
                    Locale.ROOT,
                    "Agent \"%s\" has been running attempt %d for %d ms. The task's lease expires"
                        + " in %d ms unless the agent extends it.",
                    id,
                    task.getAttempt(),
                    state.tick() - task.getGrantedTick(),
                    Math.max(0, task.getLeaseUntilTick() - state.tick())))
            .setUntilTick(task.getLeaseUntilTick())
            .setAgentId(id)
            .build());
    Optional<Agent> owner = state.agent(fleet, id);
    AgentState is = owner.map(Agent::getState).orElse(AgentState.AGENT_STATE_UNSPECIFIED);
    if (is != AgentState.AGENT_STATE_RUNNING) {
      remarks.add(
          TaskRemark.newBuilder()
              .setKind(Kind.KIND_OWNER)
              .setText(String.format(Locale.ROOT, "Agent \"%s\" is %s.", id, name(is)))
              .setAgentId(id)
              .build());
    }
  }

  private void deadline() {
    if (task.getState() == TaskState.TASK_STATE_PENDING
        && task.getAttempt() == 0
        && task.getStartByTick() != 0) {
      timeout(
          "If no agent starts the task within %d ms, it moves to the dead-letter queue.",
          task.getStartByTick());
    }
    if (task.getEndByTick() != 0) {
      timeout(
          "If the task does not finish within %d ms, it moves to the dead-letter queue.",
          task.getEndByTick());
    }
    long deadline = task.getDeadlineWallMillis();
    if (deadline != 0) {
      remarks.add(
          TaskRemark.newBuilder()
              .setKind(Kind.KIND_DEADLINE)
              .setText(
                  String.format(
                      Locale.ROOT,
                      "The task's deadline is in %d ms. After that, the task moves to the"
                          + " dead-letter queue instead of starting an attempt.",
                      Math.max(0, deadline - state.wallMillis())))
              .setUntilWallMillis(deadline)
              .build());
    }
  }

  private void timeout(String text, long tick) {
    add(
        Kind.KIND_DEADLINE,
        String.format(Locale.ROOT, text, Math.max(0, tick - state.tick())),
        tick);
  }

  private void attempts(int attemptsLeft) {
    boolean runs = task.getState() == TaskState.TASK_STATE_RUNNING;
    if (attemptsLeft == (runs ? 0 : 1)) {
      say(
          Kind.KIND_LAST_ATTEMPT,
          "This is the task's last attempt. If it fails, the task moves to the dead-letter queue.");
    }
  }

  private void lastFailure() {
    if (task.getFailuresCount() > 0) {
      FailedAttempt last = task.getFailures(task.getFailuresCount() - 1);
      remarks.add(
          TaskRemark.newBuilder()
              .setKind(Kind.KIND_LAST_FAILURE)
              .setText(
                  String.format(
                      Locale.ROOT,
                      "Attempt %d ended with cause \"%s\"%s.",
                      last.getAttempt(),
                      last.getCause(),
                      last.getMessage().isEmpty() ? "" : ": " + last.getMessage()))
              .setAgentId(last.getAgentId())
              .build());
    }
  }

  private void add(Kind kind, String text, long untilTick) {
    remarks.add(
        TaskRemark.newBuilder().setKind(kind).setText(text).setUntilTick(untilTick).build());
  }

  private void say(Kind kind, String text, Object... values) {
    remarks.add(
        TaskRemark.newBuilder()
            .setKind(kind)
            .setText(String.format(Locale.ROOT, text, values))
            .build());
  }

  /** The word of an enum's value, such as RUNNING. */
  private static String name(Enum<?> value) {
    return value.name().substring(value.name().indexOf("_STATE_") + "_STATE_".length());
  }
}
