package io.caxton.state.task;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.FailTasksResponse;
import io.caxton.v1.Failure;
import io.caxton.v1.ItemResult;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import java.util.Optional;

/** Charges failed attempts: the tasks wait for their next one, or are dead. */
final class FailTasks {
  private final Replica replica;
  private final TaskReturns returns;

  FailTasks(Replica replica, TaskReturns returns) {
    this.replica = replica;
    this.returns = returns;
  }

  Reply apply(FailTasksRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.check(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    FailTasksResponse.Builder response =
        FailTasksResponse.newBuilder().setApplied(replica.applied());
    for (int i = 0; i < request.getFailuresCount() && replica.work().admits(i); i++) {
      response.addResults(apply(fleet, request, request.getFailures(i)));
    }
    return Reply.newBuilder().setFailTasks(response.build()).build();
  }

  private ItemResult apply(Fleet fleet, FailTasksRequest request, Failure item) {
    Task task = replica.work().read(fleet.tasks().get(item.getTaskId()));
    Optional<Refusal> refusal =
        OwnerGuard.check(
            fleet,
            task,
            item.getTaskId(),
            item.getFence(),
            request.getAgentId(),
            request.getEpoch());
    if (refusal.isPresent()) {
      return ItemResults.of(refusal.get());
    }
    return ItemResults.of(
        returns.charge(
            FleetQueues.of(fleet).get(task.getQueue()), task, FailureCause.FAILED, item));
  }
}
