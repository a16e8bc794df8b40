package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.jepsen.workload.Calls;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.GetQueueRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.ItemResult;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.TaskState;
import io.caxton.v1.TasksGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Batch calls on one queue, each of which must succeed for all of its tasks. */
record TaskQueue(String name) {
  void create(CapacityCaller caller) {
    create(caller, Queue.newBuilder());
  }

  void create(CapacityCaller caller, Queue.Builder settings) {
    caller.write(
        TasksGrpc.getPutQueueMethod(),
        PutQueueRequest.newBuilder()
            .setQueue(
                settings
                    .setName(name)
                    .setTasksMax(Integer.MAX_VALUE)
                    .setLeaseMillis(Calls.ENDLESS_LEASE_MILLIS))
            .build());
  }

  /** Returns the position of the submission. */
  long submit(CapacityCaller caller, int from, int to, IntFunction<NewTask.Builder> task) {
    SubmitTasksRequest.Builder request = SubmitTasksRequest.newBuilder();
    for (int number = from; number < to; number++) {
      request.addTasks(task.apply(number).setQueue(name));
    }
    SubmitTasksResponse response = caller.write(TasksGrpc.getSubmitTasksMethod(), request.build());
    for (SubmitResult result : response.getResultsList()) {
      verify(result.getSubmitted().getCreated(), "a task was not created: %s", result);
    }
    return response.getApplied().getPosition();
  }

  /** Returns at least one grant. */
  List<Grant> claim(CapacityCaller caller, int tasksMax) {
    List<Grant> grants =
        caller
            .write(
                TasksGrpc.getClaimTasksMethod(),
                ClaimTasksRequest.newBuilder()
                    .addQueues(name)
                    .setMaxTasks(tasksMax)
                    .setWaitMillis(CapacityCaller.WAIT_MILLIS)
                    .build())
            .getGrantsList();
    verify(!grants.isEmpty(), "queue %s granted nothing, although tasks should be ready", name);
    return grants;
  }

  List<Grant> claimExactly(CapacityCaller caller, int tasks) {
    List<Grant> grants = new ArrayList<>();
    while (grants.size() < tasks) {
      grants.addAll(claim(caller, tasks - grants.size()));
    }
    return grants;
  }

  void complete(CapacityCaller caller, List<Grant> grants) {
    CompleteTasksRequest.Builder request = CompleteTasksRequest.newBuilder();
    grants.forEach(
        grant ->
            request.addCompletions(
                Completion.newBuilder().setTaskId(grant.getTaskId()).setFence(grant.getFence())));
    verifyStates(
        caller.write(TasksGrpc.getCompleteTasksMethod(), request.build()).getResultsList(),
        TaskState.TASK_STATE_COMPLETED);
  }

  void fail(CapacityCaller caller, List<Grant> grants, long delayMillis) {
    FailTasksRequest.Builder request = FailTasksRequest.newBuilder();
    grants.forEach(
        grant ->
            request
                .addFailuresBuilder()
                .setTaskId(grant.getTaskId())
                .setFence(grant.getFence())
                .setDelayMillis(delayMillis));
    verifyStates(
        caller.write(TasksGrpc.getFailTasksMethod(), request.build()).getResultsList(),
        TaskState.TASK_STATE_PENDING);
  }

  void failPermanently(CapacityCaller caller, List<Grant> grants) {
    FailTasksRequest.Builder request = FailTasksRequest.newBuilder();
    grants.forEach(
        grant ->
            request
                .addFailuresBuilder()
                .setTaskId(grant.getTaskId())
                .setFence(grant.getFence())
                .setFinal(true));
    verifyStates(
        caller.write(TasksGrpc.getFailTasksMethod(), request.build()).getResultsList(),
        TaskState.TASK_STATE_DEAD);
  }

  void release(CapacityCaller caller, List<Grant> grants) {
    ReleaseTasksRequest.Builder request = ReleaseTasksRequest.newBuilder();
    grants.forEach(
        grant ->
            request.addReleasesBuilder().setTaskId(grant.getTaskId()).setFence(grant.getFence()));
    verifyStates(
        caller.write(TasksGrpc.getReleaseTasksMethod(), request.build()).getResultsList(),
        TaskState.TASK_STATE_PENDING);
  }

  Queue totals(CapacityCaller caller) {
    return caller
        .send(TasksGrpc.getGetQueueMethod(), GetQueueRequest.newBuilder().setName(name).build())
        .getQueue();
  }

  void verifyTotals(CapacityCaller caller, long pending, long completed) {
    Queue totals = totals(caller);
    verify(
        totals.getPendingTasks() == pending
            && totals.getCompletedTotal() == completed
            && totals.getSubmittedTotal() == pending + completed,
        "expected %d pending and %d completed tasks, but the queue has: %s",
        pending,
        completed,
        totals);
  }

  private void verifyStates(List<ItemResult> results, TaskState expected) {
    for (ItemResult result : results) {
      verify(result.getState() == expected, "a task in %s is not %s: %s", name, expected, result);
    }
  }
}
