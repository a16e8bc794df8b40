package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskDeadline;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.FleetTasks;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Agent;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.Failure;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.PlannedTask;
import io.caxton.v1.Task;
import io.caxton.v1.TaskPause;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** How a task leaves the agent that runs it without having been completed. */
public final class TaskReturns {
  private static final int FAILURES_MAX = 10;

  private final Replica replica;
  private final TaskStore tasks;
  private final Compensations compensations;

  public TaskReturns(Replica replica, TaskStore tasks, Compensations compensations) {
    this.replica = replica;
    this.tasks = tasks;
    this.compensations = compensations;
  }

  /** All tasks that run at the agent go back, each charged an attempt if the agent knew of it. */
  public List<PlannedTask> returnAll(Fleet fleet, Agent agent, FailureCause cause) {
    List<PlannedTask> returned = new ArrayList<>();
    List<String> running = FleetTasks.of(fleet).at(agent.getId()).runningIds();
    for (String taskId : running) {
      Task task = fleet.tasks().get(taskId);
      QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
      boolean unseen =
          tasks.followers().stream().anyMatch(each -> each.mayBeUnseen(fleet, task, agent));
      TaskState after =
          unseen
              ? release(queue, interrupt(fleet, task), 0)
              : chargeLoss(queue, task, cause, running.size());
      returned.add(
          PlannedTask.newBuilder()
              .setTaskId(task.getId())
              .setQueue(task.getQueue())
              .setFate(fate(fleet, task, after))
              .setAttemptsCharged(task.getAttemptsCharged() + (unseen ? 0 : 1))
              .setStateBefore(task.getState())
              .build());
    }
    tasks.followers().forEach(follower -> follower.agentEnded(fleet, agent));
    return returned;
  }

  /**
   * A grant can end before the lease of its crashed agent does. A live agent renews after a third
   * of its lease.
   */
  void grantExpired(QueueState queue, Task task) {
    Agent agent = queue.fleet().agents().get(task.getAgentId());
    FailureCause cause = Leases.cause(task);
    boolean silent =
        agent != null
            && agent.getLeaseUntilTick() - replica.progress().tick()
                < agent.getLeaseMillis() * 3L / 5;
    if (cause == FailureCause.LEASE_ENDED || (cause == FailureCause.ATTEMPT_TIMEOUT && silent)) {
      chargeLoss(
          queue, task, cause, FleetTasks.of(queue.fleet()).at(task.getAgentId()).runningTasks());
    } else {
      charge(queue, task, cause, "", false);
    }
  }

  private TaskState chargeLoss(QueueState queue, Task task, FailureCause cause, int lost) {
    if (!replica.progress().hasSafeguards() || !queue.isRun(task)) {
      return charge(queue, task, cause, "", false);
    }
    String message =
        CrashIsolation.ranAlone(task)
            ? cause.stored()
                + ": this run probably crashes its worker, which was lost again while no other"
                + " suspected run was executing there"
            : "";
    return charge(
        queue,
        task,
        cause,
        Failure.newBuilder().setMessage(message).build(),
        each -> CrashIsolation.lost(replica.progress(), queue, each, lost));
  }

  private static PlannedTask.Fate fate(Fleet fleet, Task task, TaskState after) {
    return switch (after) {
      case TASK_STATE_PENDING -> PlannedTask.Fate.FATE_RETRIED;
      case TASK_STATE_COMPENSATING ->
          TaskPhase.isHeld(fleet.tasks().get(task.getId()))
              ? PlannedTask.Fate.FATE_HELD
              : PlannedTask.Fate.FATE_RETRIED;
      default -> PlannedTask.Fate.FATE_DEAD;
    };
  }

  /** All tasks that run at the agent go back, none charged. */
  public int releaseAll(Fleet fleet, Agent agent) {
    List<String> running = FleetTasks.of(fleet).at(agent.getId()).runningIds();
    for (String taskId : running) {
      Task task = fleet.tasks().get(taskId);
      release(FleetQueues.of(fleet).get(task.getQueue()), interrupt(fleet, task), 0);
    }
    tasks.followers().forEach(follower -> follower.agentEnded(fleet, agent));
    return running.size();
  }

  /**
   * The attempt did not end by a fault: the task is ready again after the delay, which may be 0.
   */
  TaskState release(QueueState queue, Task task, long delayMillis) {
    long notBeforeTick = delayMillis == 0 ? 0 : replica.progress().tick() + delayMillis;
    if (TaskPhase.isCompensating(task)) {
      return compensations.release(queue, task, notBeforeTick);
    }
    Optional<FailureCause> late = late(task);
    if (late.isPresent()) {
      return endLate(queue, task, late.get());
    }
    return put(queue, task, back(task).setNotBeforeTick(notBeforeTick));
  }

  /**
   * Clears the waiting mark of an attempt that is not ending in a suspension. Returns the new row.
   */
  Task interrupt(Fleet fleet, Task granted) {
    if (granted.getWaitsFor().isEmpty() || !replica.progress().hasSafeguards()) {
      return granted;
    }
    Task awake = granted.toBuilder().clearWaitsFor().clearAlsoWaitsFor().build();
    tasks.extend(fleet, awake);
    return awake;
  }

  /** Notes why a grant is about to be released. Returns the new row. */
  Task markUndecryptable(QueueState queue, Task granted) {
    Task marked = granted.toBuilder().setUndecryptable(true).build();
    tasks.amend(queue, granted, marked);
    return marked;
  }

  /** Takes back the charge of an attempt that did not fail by itself, unless the task has ended. */
  public void refund(Fleet fleet, HeldGrant grant, String agentId, FailureCause cause) {
    Task task = fleet.tasks().get(grant.getTaskId());
    if (task == null
        || TaskPhase.isFinished(task)
        || TaskPhase.isHeld(task)
        || TaskPhase.hasFailed(task)) {
      return;
    }
    for (int i = 0; i < task.getFailuresCount(); i++) {
      FailedAttempt failure = task.getFailures(i);
      if (failure.getFence() == grant.getFence()
          && failure.getAgentId().equals(agentId)
          && failure.getCause().equals(cause.stored())) {
        Task refunded =
            task.toBuilder()
                .removeFailures(i)
                .setAttemptsCharged(task.getAttemptsCharged() - 1)
                .setRevision(replica.progress().position())
                .build();
        tasks.amend(FleetQueues.of(fleet).get(task.getQueue()), task, refunded);
        return;
      }
    }
  }

  /** The attempt failed: the task waits for the next one, or is dead. */
  TaskState charge(
      QueueState queue, Task task, FailureCause cause, String message, boolean isFinal) {
    return charge(
        queue, task, cause, Failure.newBuilder().setMessage(message).setFinal(isFinal).build());
  }

  /** A delay other than 0 replaces the backoff. */
  TaskState charge(QueueState queue, Task granted, FailureCause cause, Failure failure) {
    return charge(queue, granted, cause, failure, CrashIsolation::cleared);
  }

  private TaskState charge(
      QueueState queue,
      Task granted,
      FailureCause cause,
      Failure failure,
      Function<Task, Task.Builder> blame) {
    String message = failure.getMessage();
    boolean isFinal = failure.getFinal();
    long delayMillis = failure.getDelayMillis();
    Task task = interrupt(queue.fleet(), granted);
    Backoff backoff =
        Backoff.atLevel(replica.progress().featureLevel(), task.getRetry(), queue.policy().retry());
    int charged = task.getAttemptsCharged() + 1;
    Task.Builder failed = TaskPhase.isCompensating(task) ? task.toBuilder() : blame.apply(task);
    int counted = Math.max(1, charged - failed.getAttemptsForgiven());
    long notBeforeTick =
        replica.progress().tick()
            + (delayMillis != 0 ? delayMillis : backoff.millis(task.getId(), counted));
    if (TaskPhase.isCompensating(task)) {
      return compensations.charge(
          queue, task, withFailure(task, cause, message).build(), isFinal, notBeforeTick);
    }
    addFailure(failed, task, cause, message);
    if (isFinal || counted >= backoff.attemptsMax()) {
      failed
          .getFailuresBuilder(failed.getFailuresCount() - 1)
          .setTraceback(failure.getTraceback())
          .addAllEntries(failure.getEntriesList());
      return die(queue, task, failed, charged);
    }
    Optional<FailureCause> late = late(task);
    if (late.isPresent()) {
      if (late.get() != cause) {
        addFailure(failed, task, late.get(), "");
      }
      return die(queue, task, failed, charged);
    }
    return put(
        queue,
        task,
        failed
            .setState(TaskState.TASK_STATE_PENDING)
            .setLeaseUntilTick(0)
            .setAttemptsCharged(charged)
            .setNotBeforeTick(notBeforeTick));
  }

  /** A deadline of its own has passed, or a spending cap is reached: no further attempt. */
  TaskState endLate(QueueState queue, Task task, FailureCause cause) {
    String message =
        cause == FailureCause.CAP_REACHED
            ? "the spending cap is reached: the task's own charge does not fit. To continue, raise"
                + " the limit with 'caxton run cap' and resume the run"
            : "";
    return die(queue, task, withFailure(task, cause, message), task.getAttemptsCharged());
  }

  /** Which deadline of its own has passed, if one has. */
  Optional<FailureCause> late(Task task) {
    if (task.hasPause()) {
      return Optional.empty();
    }
    long deadline = task.getDeadlineWallMillis();
    if (deadline != 0 && deadline <= replica.progress().wallMillis()) {
      return Optional.of(FailureCause.DEADLINE);
    }
    long expiry = TaskDeadline.EXPIRY.of(task);
    if (expiry == 0 || expiry > replica.progress().tick()) {
      return Optional.empty();
    }
    return Optional.of(
        expiry == task.getEndByTick() ? FailureCause.TOTAL_TIMEOUT : FailureCause.START_TIMEOUT);
  }

  private TaskState die(QueueState queue, Task before, Task.Builder after, int charged) {
    after.setReportedToParent(
        tasks.followers().stream().anyMatch(each -> each.reportsToParent(queue.fleet(), before)));
    FailedAttempt last = after.getFailures(after.getFailuresCount() - 1);
    if (tasks.followers().stream().anyMatch(each -> each.resumesAfter(queue.fleet(), before, last))
        || before.getPauseOnFailure()) {
      return put(
          queue,
          before,
          after
              .setState(TaskState.TASK_STATE_PENDING)
              .setLeaseUntilTick(0)
              .setNotBeforeTick(0)
              .setAttemptsCharged(charged)
              .setPause(
                  TaskPause.newBuilder().setAfterFailure(true).setTick(replica.progress().tick())));
    }

    return put(
        queue,
        before,
        after
            .setState(TaskState.TASK_STATE_DEAD)
            .setLeaseUntilTick(0)
            .setNotBeforeTick(0)
            .setAttemptsCharged(charged)
            .setFinishedTick(replica.progress().tick())
            .setFinishedWallMillis(replica.progress().finishedWallMillis()));
  }

  private static Task.Builder back(Task task) {
    return task.toBuilder().setState(TaskState.TASK_STATE_PENDING).setLeaseUntilTick(0);
  }

  private TaskState put(QueueState queue, Task before, Task.Builder after) {
    after.setOrder(replica.progress().nextOrder()).setRevision(replica.progress().position());
    tasks.replace(queue, before, after.build());
    return after.getState();
  }

  private Task.Builder withFailure(Task task, FailureCause cause, String message) {
    Task.Builder after = task.toBuilder();
    addFailure(after, task, cause, message);
    return after;
  }

  private void addFailure(Task.Builder after, Task task, FailureCause cause, String message) {
    while (after.getFailuresCount() >= FAILURES_MAX) {
      after.removeFailures(0);
    }
    after.addFailures(
        FailedAttempt.newBuilder()
            .setAttempt(task.getAttempt())
            .setAgentId(task.getAgentId())
            .setCause(cause.stored())
            .setMessage(message)
            .setTick(replica.progress().tick())
            .setFence(task.getFence())
            .setWallMillis(
                replica.progress().recordsHistory() && !task.getRunId().isEmpty()
                    ? replica.progress().wallMillis()
                    : 0)
            .build());
  }
}
