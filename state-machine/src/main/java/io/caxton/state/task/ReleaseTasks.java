package io.caxton.state.task;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.QueueState;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ItemResult;
import io.caxton.v1.Refusal;
import io.caxton.v1.Release;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.ReleaseTasksResponse;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import java.util.Optional;

/**
 * Gives tasks back without a charge: after their delay, if any, they are ready behind the others.
 */
final class ReleaseTasks {
  private static final long MARGIN_MILLIS_MIN = 150;
  private static final long MARGIN_MILLIS_MAX = 500;

  private final Replica replica;
  private final TaskReturns returns;

  ReleaseTasks(Replica replica, TaskReturns returns) {
    this.replica = replica;
    this.returns = returns;
  }

  Reply apply(ReleaseTasksRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.check(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    ReleaseTasksResponse.Builder response =
        ReleaseTasksResponse.newBuilder().setApplied(replica.applied());
    for (int i = 0; i < request.getReleasesCount() && replica.work().admits(i); i++) {
      response.addResults(apply(fleet, request, request.getReleases(i)));
    }
    return Reply.newBuilder().setReleaseTasks(response.build()).build();
  }

  private ItemResult apply(Fleet fleet, ReleaseTasksRequest request, Release item) {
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
    QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
    if (item.getDelayMillis() == 0 && hasTimedOut(task)) {
      FailureCause cause = Leases.cause(task);
      return ItemResults.of(
          returns.charge(queue, task, cause, "", cause == FailureCause.TOTAL_TIMEOUT));
    }
    Task released = item.getDelayMillis() == 0 ? task : returns.interrupt(fleet, task);
    if (item.getUndecryptable()) {
      released = returns.markUndecryptable(queue, released);
    }
    return ItemResults.of(returns.release(queue, released, item.getDelayMillis()));
  }

  /**
   * Older clients release an attempt just before its timeout. Without a charge, a task that hangs
   * would restart forever.
   */
  private boolean hasTimedOut(Task task) {
    long end = task.getLeaseUntilTick();
    long margin =
        Math.clamp((end - task.getGrantedTick()) / 4, MARGIN_MILLIS_MIN, MARGIN_MILLIS_MAX);
    return replica.progress().featureLevel() >= FeatureLevel.TIMING
        && task.getWaitsFor().isEmpty()
        && Leases.cause(task) != FailureCause.LEASE_ENDED
        && end - replica.progress().tick() <= margin;
  }
}
