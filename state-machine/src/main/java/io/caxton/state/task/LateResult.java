package io.caxton.state.task;

import io.caxton.state.check.ResultLimits;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.Completion;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.ItemResult;
import io.caxton.v1.LateResults;
import io.caxton.v1.ParkedResult;
import io.caxton.v1.Refusal;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;

/** What becomes of a completion whose grant is lost, by the task's own policy. */
final class LateResult {
  private static final int PARKED_MAX = 3;

  private final Replica replica;
  private final TaskStore tasks;

  LateResult(Replica replica, TaskStore tasks) {
    this.replica = replica;
    this.tasks = tasks;
  }

  /** True if the task, which is not null, is to be completed although the grant is lost. */
  boolean isWelcome(Task task, String agentId, Completion completion) {
    return task.getLateResults() == LateResults.LATE_RESULTS_ACCEPT_IF_UNASSIGNED
        && task.getState() == TaskState.TASK_STATE_PENDING
        && !completion.hasContinuation()
        && !replica.progress().isFenceBeforeRestore(completion.getFence())
        && isLastGrant(task, agentId, completion.getFence());
  }

  /** The item's result: parked, or refused as {@code lost} says. */
  ItemResult refuseOrPark(
      Fleet fleet, Task task, String agentId, Completion completion, Refusal lost) {
    if (task == null
        || completion.hasContinuation()
        || task.getLateResults() != LateResults.LATE_RESULTS_PARK
        || (TaskPhase.isFinished(task) && !TaskPhase.isDeadLetter(task))
        || replica.progress().isFenceBeforeRestore(completion.getFence())
        || !wasGranted(task, agentId, completion.getFence())) {
      return ItemResults.of(lost);
    }
    ItemResult parked = ItemResult.newBuilder().setState(task.getState()).setParked(true).build();
    for (ParkedResult earlier : task.getParkedList()) {
      if (earlier.getFence() == completion.getFence()) {
        return parked;
      }
    }
    if (task.getParkedCount() >= PARKED_MAX) {
      return ItemResults.of(Refusals.limit("parked results of a task", PARKED_MAX));
    }
    // The whole task has to fit in one response.
    int bytes = task.getParkedList().stream().mapToInt(earlier -> earlier.getResult().size()).sum();
    if (replica.progress().featureLevel() >= FeatureLevel.TABLES
        && bytes + completion.getResult().size() > ResultLimits.BYTES_MAX) {
      return ItemResults.of(
          Refusals.limit("bytes of a task's parked results", ResultLimits.BYTES_MAX));
    }
    Task after =
        task.toBuilder()
            .addParked(
                ParkedResult.newBuilder()
                    .setFence(completion.getFence())
                    .setAgentId(agentId)
                    .setTick(replica.progress().tick())
                    .setResult(completion.getResult()))
            .setRevision(replica.progress().position())
            .build();
    tasks.amend(FleetQueues.of(fleet).get(task.getQueue()), task, after);
    return parked;
  }

  private static boolean wasGranted(Task task, String agentId, long fence) {
    if (isLastGrant(task, agentId, fence)) {
      return true;
    }
    for (FailedAttempt failed : task.getFailuresList()) {
      if (failed.getFence() == fence && failed.getAgentId().equals(agentId)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isLastGrant(Task task, String agentId, long fence) {
    return fence != 0 && task.getFence() == fence && task.getAgentId().equals(agentId);
  }
}
