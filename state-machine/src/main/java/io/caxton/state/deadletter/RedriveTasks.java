package io.caxton.state.deadletter;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Demand;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskMaker;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.Allowance;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.run.RunRepairs;
import io.caxton.state.task.SubmitTasks;
import io.caxton.v1.DeadResult;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.RedriveTasksResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.Optional;

/**
 * Gives dead letters new attempts. A run keeps its id, and any other task is submitted as a new
 * one.
 */
final class RedriveTasks {
  /** Only a selection by id can reach this size, at the feature levels that split no batches. */
  private static final int BYTES_MAX = 64 << 20;

  private final Replica replica;
  private final TaskStore tasks;
  private final DeadLetters letters;
  private final RunRepairs repairs;

  RedriveTasks(Replica replica, TaskStore tasks, DeadLetters letters, RunRepairs repairs) {
    this.repairs = repairs;
    this.replica = replica;
    this.tasks = tasks;
    this.letters = letters;
  }

  Reply apply(RedriveTasksRequest request) {
    int[] index = {0};
    long[] bytes = {0};
    boolean limited = replica.progress().featureLevel() >= FeatureLevel.TABLES;
    DeadLetters.Done done =
        letters.forEach(
            request.getFleet(),
            request.getSelection(),
            (queue, task) -> {
              bytes[0] += task.getSerializedSize();
              return limited && bytes[0] > BYTES_MAX
                  ? DeadLetters.refused(
                      task.getId(), Refusals.limit("bytes redriven by one call", BYTES_MAX))
                  : redrive(queue, task, index[0]++);
            });
    return Reply.newBuilder()
        .setRedriveTasks(
            RedriveTasksResponse.newBuilder()
                .setApplied(replica.applied())
                .addAllResults(
                    done.results().stream()
                        .map(result -> withParents(request.getFleet(), result))
                        .toList())
                .setNextOrder(done.nextOrder()))
        .build();
  }

  /** {@code index} tells the tasks of one command apart. */
  DeadResult redrive(QueueState queue, Task dead, int index) {
    boolean keepsId = replica.progress().hasSafeguards() && queue.isRun(dead);
    Optional<Refusal> refusal =
        checkRoom(queue)
            .or(
                () ->
                    keepsId
                        ? repairs.resume(queue.fleet(), dead, index, List.of())
                        : Optional.empty());
    if (refusal.isPresent()) {
      return DeadLetters.refused(dead.getId(), refusal.get());
    }
    if (keepsId) {
      return DeadResult.newBuilder().setTaskId(dead.getId()).setNewTaskId(dead.getId()).build();
    }
    String id = "t-" + replica.progress().position() + "-" + index;
    while (!tasks.insert(queue, anew(queue.fleet(), dead, id, index))) {
      id += "x"; // A caller took the very id that was this one's turn.
    }
    Progress now = replica.progress();
    Task redriven =
        dead.toBuilder()
            .clearPayload()
            .clearCompensation()
            .clearParked()
            .setRedrivenTo(id)
            .setOrder(now.nextOrder())
            .setRevision(now.position())
            .build();
    tasks.replace(queue, dead, redriven);
    if (!dead.getRunId().isEmpty() || !dead.getParentRunId().isEmpty()) {
      Task next = queue.fleet().tasks().get(id);
      tasks.followers().forEach(follower -> follower.redriven(queue.fleet(), next));
    }
    return DeadResult.newBuilder().setTaskId(dead.getId()).setNewTaskId(id).build();
  }

  Optional<Refusal> checkRoom(QueueState queue) {
    return SubmitTasks.checkRoom(queue)
        .or(() -> new Allowance(replica, queue.fleet()).check(Demand.REDRIVE));
  }

  /** It is no error to name a child after its parent, whose redrive has already resumed it. */
  private DeadResult withParents(String fleet, DeadResult result) {
    Task task =
        result.getRefusal().getReason() == ErrorReason.TASK_NOT_DEAD
            ? replica.fleets().get(fleet).tasks().get(result.getTaskId())
            : null;
    return task != null
            && task.getResumedWithParent()
            && !task.hasPause()
            && task.getState() != TaskState.TASK_STATE_CANCELLED
        ? result.toBuilder().clearRefusal().setNewTaskId(task.getId()).build()
        : result;
  }

  private Task anew(Fleet fleet, Task dead, String id, int index) {
    return TaskMaker.copy(replica.progress(), fleet, dead)
        .setId(id)
        .setSubmittedIndex(index)
        .setRedrivenFrom(dead.getId())
        .setRunId(dead.getRunId())
        .setOutcomeTo(dead.getOutcomeTo())
        .setParentRunId(dead.getParentRunId())
        .setParentKey(dead.getParentKey())
        .build();
  }
}
