package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.CancelTasksResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ItemResult;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Locale;

/** Ends tasks whoever runs them; the log order decides against a complete. */
public final class CancelTasks {
  /** Rewritten payloads reach this size only at the feature levels that split no batches. */
  private static final int REWRITTEN_BYTES_MAX = 64 << 20;

  private final Replica replica;
  private final TaskStore tasks;

  public CancelTasks(Replica replica, TaskStore tasks) {
    this.replica = replica;
    this.tasks = tasks;
  }

  Reply apply(CancelTasksRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    CancelTasksResponse.Builder response =
        CancelTasksResponse.newBuilder().setApplied(replica.applied());
    long rewritten = 0;
    for (int i = 0; i < request.getTaskIdsCount() && replica.work().admits(i); i++) {
      String taskId = request.getTaskIds(i);
      Task task = fleet == null ? null : tasks.read(fleet, taskId);
      if (task == null) {
        response.addResults(
            ItemResults.of(Refusals.notFound("task", Fleets.nameOf(request.getFleet()), taskId)));
      } else if (rewritten >= REWRITTEN_BYTES_MAX
          && replica.progress().featureLevel() >= FeatureLevel.TABLES) {
        response.addResults(
            ItemResults.of(Refusals.limit("bytes cancelled by one call", REWRITTEN_BYTES_MAX)));
      } else {
        rewritten += rewrittenBytes(fleet, task);
        response.addResults(cancel(fleet, task));
      }
    }
    return Reply.newBuilder().setCancelTasks(response.build()).build();
  }

  private static int rewrittenBytes(Fleet fleet, Task task) {
    boolean keepsPayload =
        task.hasCompensation()
            || FleetQueues.of(fleet).get(task.getQueue()).policy().keepsPayload();
    return keepsPayload && !TaskPhase.isFinished(task) ? task.getSerializedSize() : 0;
  }

  public ItemResult cancel(Fleet fleet, Task task) {
    if (TaskPhase.isFinished(task)) {
      return ItemResults.of(OwnerGuard.finished(task));
    }
    if (TaskPhase.isCompensating(task)) {
      return ItemResults.of(mustComplete(task));
    }
    tasks.cancel(FleetQueues.of(fleet).get(task.getQueue()), task);
    return ItemResults.of(TaskState.TASK_STATE_CANCELLED);
  }

  private static Refusal mustComplete(Task task) {
    return Refusals.of(
        ErrorReason.COMPENSATION_REQUIRED,
        String.format(
            Locale.ROOT,
            "task \"%s\" undoes \"%s\" and has to complete",
            task.getId(),
            task.getCompensatesTaskId()),
        "compensates",
        task.getCompensatesTaskId(),
        "held",
        Boolean.toString(TaskPhase.isHeld(task)));
  }
}
