package io.caxton.state.task;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ExtendResult;
import io.caxton.v1.ExtendTasksRequest;
import io.caxton.v1.ExtendTasksResponse;
import io.caxton.v1.Extension;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import java.util.Optional;

/** Moves the end of grants: counted from now, within the time of the attempt. */
final class ExtendTasks {
  private final Replica replica;
  private final TaskStore tasks;

  ExtendTasks(Replica replica, TaskStore tasks) {
    this.replica = replica;
    this.tasks = tasks;
  }

  Reply apply(ExtendTasksRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.check(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    ExtendTasksResponse.Builder response =
        ExtendTasksResponse.newBuilder().setApplied(replica.applied());
    for (int i = 0; i < request.getExtensionsCount() && replica.work().admits(i); i++) {
      Extension extension = request.getExtensions(i);
      Task task = tasks.read(fleet, extension.getTaskId());
      Optional<Refusal> lost =
          OwnerGuard.check(
              fleet,
              task,
              extension.getTaskId(),
              extension.getFence(),
              request.getAgentId(),
              request.getEpoch());
      ExtendResult.Builder result = ExtendResult.newBuilder();
      if (lost.isPresent()) {
        result.setRefusal(lost.get());
      } else {
        result.setLeaseMillis(extend(fleet, task, extension));
      }
      response.addResults(result.build());
    }
    return Reply.newBuilder().setExtendTasks(response.build()).build();
  }

  private int extend(Fleet fleet, Task task, Extension extension) {
    int askedMillis = extension.getLeaseMillis();
    long tick = replica.progress().tick();
    int leaseMillis = askedMillis != 0 ? askedMillis : task.getGrantedLeaseMillis();
    long until = Leases.until(tick, leaseMillis, task.getGrantedTick(), task);
    Task.Builder extended = task.toBuilder().setLeaseUntilTick(until);
    if (!extension.getProgress().isEmpty()) {
      extended.setProgress(extension.getProgress());
    }
    if (CrashIsolation.hasOutlived(replica.progress(), task)) {
      tasks.amend(
          FleetQueues.of(fleet).get(task.getQueue()),
          task,
          CrashIsolation.cleared(extended.build())
              .setRevision(replica.progress().position())
              .build());
    } else {
      tasks.extend(fleet, extended.build());
    }
    return (int) Math.max(0, until - tick);
  }
}
