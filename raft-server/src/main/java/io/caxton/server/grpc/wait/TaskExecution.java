package io.caxton.server.grpc.wait;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.v1.AwaitTaskRequest;
import io.caxton.v1.AwaitTaskResponse;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.ExecuteTaskResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.SubmitTasksResponse;

/** Splits an ExecuteTask request into a submission and a wait, and combines their responses. */
public final class TaskExecution {
  private final ExecuteTaskRequest request;

  /** Checks the wait first, because the call must not fail after the submission. */
  public TaskExecution(ExecuteTaskRequest request) {
    this.request = request;
    if (!request.hasTask()) {
      throw RefusedException.invalid("task", "is required");
    }
    Reads.check(waitFor("any"));
  }

  public SubmitTasksRequest submission() {
    SubmitTasksRequest.Builder submit =
        SubmitTasksRequest.newBuilder().setFleet(request.getFleet()).addTasks(request.getTask());
    return (request.hasCall() ? submit.setCall(request.getCall()) : submit).build();
  }

  /** Makes an error of the submission name the field that the caller sent. */
  public static RefusedException renamed(RefusedException refused) {
    Refusal refusal = refused.refusal();
    return refusal.getField().startsWith("tasks[0]")
        ? RefusedException.of(
            refusal.toBuilder()
                .setField(refusal.getField().replace("tasks[0]", "task"))
                .setMessage(refusal.getMessage().replace("tasks[0]", "task"))
                .build())
        : refused;
  }

  /** The response to send if the wait fails. Throws if the task was rejected. */
  public ExecuteTaskResponse accepted(SubmitTasksResponse response) {
    SubmitResult result = response.getResults(0);
    if (result.hasRefusal()) {
      throw renamed(RefusedException.of(result.getRefusal()));
    }
    String generated = result.getSubmitted().getTaskId();
    return ExecuteTaskResponse.newBuilder()
        .setApplied(response.getApplied())
        .setTaskId(generated.isEmpty() ? request.getTask().getId() : generated)
        .setCreated(result.getSubmitted().getCreated())
        .build();
  }

  public AwaitTaskRequest waitFor(String taskId) {
    return AwaitTaskRequest.newBuilder()
        .setFleet(request.getFleet())
        .setTaskId(taskId)
        .setWaitMillis(request.getWaitMillis())
        .build();
  }

  public static ExecuteTaskResponse combine(
      ExecuteTaskResponse accepted, AwaitTaskResponse awaited) {
    return accepted.toBuilder()
        .setTask(awaited.getTask())
        .setFinished(awaited.getTask().getFinishedTick() != 0)
        .build();
  }
}
