package io.caxton.state.task;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.CompleteTasksResponse;
import io.caxton.v1.Completion;
import io.caxton.v1.ItemResult;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Optional;

/**
 * Ends granted tasks with their results; their payloads go at once. Late ones by the task's policy.
 */
public final class CompleteTasks {
  private final Replica replica;
  private final TaskStore tasks;
  private final LateResult late;

  public CompleteTasks(Replica replica, TaskStore tasks) {
    this.replica = replica;
    this.tasks = tasks;
    this.late = new LateResult(replica, tasks);
  }

  Reply apply(CompleteTasksRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.check(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    CompleteTasksResponse.Builder response =
        CompleteTasksResponse.newBuilder().setApplied(replica.applied());
    tasks.batch(() -> completeAll(fleet, request, response));
    return Reply.newBuilder().setCompleteTasks(response.build()).build();
  }

  private void completeAll(
      Fleet fleet, CompleteTasksRequest request, CompleteTasksResponse.Builder response) {
    for (int i = 0; i < request.getCompletionsCount() && replica.work().admits(i); i++) {
      Completion completion = request.getCompletions(i);
      Task task = tasks.read(fleet, completion.getTaskId());
      Optional<Refusal> lost =
          check(fleet, task, request.getAgentId(), request.getEpoch(), completion);
      boolean takes =
          lost.isEmpty()
              || (task != null && late.isWelcome(task, request.getAgentId(), completion));
      response.addResults(
          takes
              ? complete(fleet, task, completion)
              : late.refuseOrPark(fleet, task, request.getAgentId(), completion, lost.get()));
    }
  }

  /** Empty if the agent may end the task now; {@code task} is null if it is unknown. */
  public Optional<Refusal> check(
      Fleet fleet, Task task, String agentId, long epoch, Completion completion) {
    return OwnerGuard.check(
        fleet, task, completion.getTaskId(), completion.getFence(), agentId, epoch);
  }

  /** As {@link #check}, but a late result will do if its task takes one. */
  public Optional<Refusal> checkLate(
      Fleet fleet, Task task, String agentId, long epoch, Completion completion) {
    return task != null && late.isWelcome(task, agentId, completion)
        ? Optional.empty()
        : check(fleet, task, agentId, epoch, completion);
  }

  /** Parks the result if its grant is lost and its task says so. */
  public void parkIfLate(Fleet fleet, String agentId, long epoch, Completion completion) {
    Task task = tasks.read(fleet, completion.getTaskId());
    check(fleet, task, agentId, epoch, completion)
        .ifPresent(lost -> late.refuseOrPark(fleet, task, agentId, completion, lost));
  }

  /** Of one that was checked. */
  public ItemResult complete(Fleet fleet, Task task, Completion completion) {
    if (completion.hasContinuation()) {
      return continueAsNew(fleet, task, completion);
    }
    Task completed = CompletedTask.of(task, completion.getResult(), replica.progress());
    tasks.replace(FleetQueues.of(fleet).get(task.getQueue()), task, completed);
    return ItemResults.of(TaskState.TASK_STATE_COMPLETED);
  }

  private ItemResult continueAsNew(Fleet fleet, Task task, Completion completion) {
    Progress now = replica.progress();
    TaskContent.PAYLOAD.delete(fleet, task.getId());
    Task.Builder next =
        task.toBuilder()
            .setState(
                TaskPhase.isCompensating(task) ? task.getState() : TaskState.TASK_STATE_PENDING)
            .setPayload(completion.getResult())
            .setContinuations(task.getContinuations() + 1)
            .clearLeaseUntilTick()
            .clearAttemptsCharged()
            .clearAttemptsForgiven()
            .clearFailures()
            .clearSuspicion()
            .clearVersion()
            .clearWaitsFor()
            .clearAlsoWaitsFor()
            .clearProgress()
            .clearParked()
            // Late results of the earlier run must not reach the new one.
            .clearAgentId()
            .clearAgentEpoch()
            .setOrder(now.nextOrder())
            .setRevision(now.position());
    tasks
        .followers()
        .forEach(each -> each.continued(fleet, task, next, completion.getContinuation().getSeen()));
    tasks.replace(FleetQueues.of(fleet).get(task.getQueue()), task, next.build());
    return ItemResults.of(next.getState());
  }
}
