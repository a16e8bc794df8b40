package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.v1.DeadSelection;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTasksResponse;
import io.caxton.v1.PurgeDeadTasksRequest;
import io.caxton.v1.PurgeDeadTasksResponse;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.RedriveTasksResponse;
import io.caxton.v1.SettleLateResultRequest;
import io.caxton.v1.SettleLateResultResponse;
import io.caxton.v1.TaskState;
import io.caxton.v1.TasksGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The tasks of one fleet that did not end well: dead letters, and results that came too late. */
public final class DeadTasks {
  private final Calls calls;
  private final String fleet;

  DeadTasks(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /**
   * Returns one page of the dead letters that match the request's filter. Tasks that have been
   * redriven or compensated are left out, unless the server is too old to filter them.
   */
  public CompletableFuture<ListTasksResponse> list(ListTasksRequest request) {
    ListTasksRequest.Builder dead = request.toBuilder().setFleet(fleet);
    if (request.getFilter().getStatesCount() == 0) {
      dead.getFilterBuilder().addStates(TaskState.TASK_STATE_DEAD);
    }
    ListTasksRequest forOlderServers = dead.build();
    dead.getFilterBuilder().setDeadLettersOnly(true);
    return page(dead.build())
        .exceptionallyCompose(
            error ->
                isUnsupported(error)
                    ? page(forOlderServers)
                    : CompletableFuture.failedFuture(error));
  }

  private CompletableFuture<ListTasksResponse> page(ListTasksRequest request) {
    return calls.read(TasksGrpc.getListTasksMethod(), request, request.getRead());
  }

  private static boolean isUnsupported(Throwable error) {
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    return cause instanceof CaxtonException rejected
        && rejected.reason() == ErrorReason.UNSUPPORTED;
  }

  /** Submits dead tasks again, each as a new task: one result each. */
  public CompletableFuture<RedriveTasksResponse> redrive(DeadSelection selection) {
    return calls.mutate(
        TasksGrpc.getRedriveTasksMethod(),
        call ->
            RedriveTasksRequest.newBuilder()
                .setCall(call)
                .setFleet(fleet)
                .setSelection(selection)
                .build(),
        0);
  }

  /** Removes dead tasks for good: one result each. */
  public CompletableFuture<PurgeDeadTasksResponse> purge(DeadSelection selection) {
    return calls.mutate(
        TasksGrpc.getPurgeDeadTasksMethod(),
        call ->
            PurgeDeadTasksRequest.newBuilder()
                .setCall(call)
                .setFleet(fleet)
                .setSelection(selection)
                .build(),
        0);
  }

  /**
   * Completes the task with the result that is parked under this fence, or drops that result. Gives
   * the state that the task is in then.
   */
  public CompletableFuture<TaskState> settle(String taskId, long fence, boolean accept) {
    return calls
        .mutate(
            TasksGrpc.getSettleLateResultMethod(),
            call ->
                SettleLateResultRequest.newBuilder()
                    .setCall(call)
                    .setFleet(fleet)
                    .setTaskId(taskId)
                    .setFence(fence)
                    .setAccept(accept)
                    .build(),
            0)
        .thenApply(SettleLateResultResponse::getState);
  }
}
