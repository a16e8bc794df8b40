package io.caxton.state.deadletter;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.order.TaskTerms;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.PurgeQueue;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.run.RunErasure;
import io.caxton.state.run.RunRepairs;
import io.caxton.state.task.CancelTasks;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangedTasks;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import io.caxton.v1.RefusedTask;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskState;
import java.util.Optional;

/**
 * Does one thing to tasks that the leader found a moment ago. Those that are not any more as they
 * were looked for are left alone, so that doing it twice does nothing more.
 */
final class ChangeFound {
  private final Replica replica;
  private final TaskStore tasks;
  private final CancelTasks cancels;
  private final PurgeQueue purges;
  private final RedriveTasks redrives;
  private final RunRepairs repairs;
  private final RunErasure erasure;

  ChangeFound(
      Replica replica,
      TaskStore tasks,
      CancelTasks cancels,
      PurgeQueue purges,
      RedriveTasks redrives,
      RunRepairs repairs,
      RunErasure erasure) {
    this.erasure = erasure;
    this.repairs = repairs;
    this.replica = replica;
    this.tasks = tasks;
    this.cancels = cancels;
    this.purges = purges;
    this.redrives = redrives;
  }

  Reply apply(ChangeFoundTasks request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    ChangedTasks.Builder changed = erasure.eraseRemains(fleet, request);
    for (int i = 0; i < request.getTaskIdsCount() && replica.work().admits(i); i++) {
      Task task = fleet == null ? null : tasks.read(fleet, request.getTaskIds(i));
      if (task != null && isStillMeant(request, task)) {
        Optional<Refusal> refusal = change(request, fleet, task, i);
        if (refusal.isPresent()) {
          changed.addRefused(
              RefusedTask.newBuilder().setTaskId(task.getId()).setRefusal(refusal.get()));
        } else {
          changed.setChanged(changed.getChanged() + 1);
        }
      }
    }
    if (request.hasFound()) {
      changed.setFound(request.getFound().toBuilder().setApplied(replica.applied()));
    }
    return Reply.newBuilder().setChangeFoundTasks(changed).build();
  }

  private static boolean isStillMeant(ChangeFoundTasks request, Task task) {
    // The erasure of a sibling may have cancelled the task since it was found.
    if (request.getChange() == TaskChange.TASK_CHANGE_ERASE
        && task.getState() == TaskState.TASK_STATE_CANCELLED
        && !task.getGroupId().isEmpty()) {
      return RunErasure.wasFound(task, request.getFoundPosition());
    }
    return request.getStatesList().contains(task.getState())
        && (request.getAgentId().isEmpty() || request.getAgentId().equals(task.getAgentId()))
        && (request.getWaitsFor().isEmpty()
            || TaskTerms.waits(task).contains(request.getWaitsFor()))
        && switch (request.getChange()) {
          case TASK_CHANGE_REDRIVE -> TaskPhase.isDeadLetter(task);
          case TASK_CHANGE_PRIORITY -> task.getPriority() != request.getPriority();
          case TASK_CHANGE_PAUSE -> !task.hasPause();
          case TASK_CHANGE_RESUME -> !TaskPhase.isFinished(task) || TaskPhase.isDeadLetter(task);
          case TASK_CHANGE_MOVE -> ChangeableTasks.canMove(task, request.getVersion());
          case TASK_CHANGE_ERASE -> RunErasure.wasFound(task, request.getFoundPosition());
          default -> true;
        };
  }

  private Optional<Refusal> change(ChangeFoundTasks request, Fleet fleet, Task task, int index) {
    QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
    return switch (request.getChange()) {
      case TASK_CHANGE_CANCEL -> {
        var result = cancels.cancel(fleet, task);
        yield result.hasRefusal() ? Optional.of(result.getRefusal()) : Optional.empty();
      }
      case TASK_CHANGE_PURGE -> {
        purge(queue, task);
        yield Optional.empty();
      }
      case TASK_CHANGE_REDRIVE -> {
        var result = redrives.redrive(queue, task, index);
        yield result.hasRefusal() ? Optional.of(result.getRefusal()) : Optional.empty();
      }
      case TASK_CHANGE_PRIORITY -> {
        setPriority(queue, task, request.getPriority());
        yield Optional.empty();
      }
      case TASK_CHANGE_PAUSE -> {
        repairs.pause(queue, task);
        yield Optional.empty();
      }
      case TASK_CHANGE_RESUME ->
          (TaskPhase.isDeadLetter(task) ? redrives.checkRoom(queue) : Optional.<Refusal>empty())
              .or(() -> repairs.resume(fleet, task, index, request.getRetryKeysList()));
      case TASK_CHANGE_MOVE -> move(queue, task, request.getVersion());
      case TASK_CHANGE_ERASE -> erasure.erase(fleet, task, request.getErasuresList());
      case TASK_CHANGE_UNSPECIFIED, UNRECOGNIZED ->
          throw new IllegalStateException(
              "the Raft log contains a bulk task change that this version does not know; upgrade"
                  + " this node");
    };
  }

  private Optional<Refusal> move(QueueState queue, Task task, String version) {
    if (!queue.versions().has(version)) {
      return Optional.of(
          Refusals.of(
              ErrorReason.NOT_FOUND,
              "no worker of '"
                  + queue.name()
                  + "' has declared the version '"
                  + version
                  + "'; start one first"));
    }
    tasks.amend(
        queue,
        task,
        task.toBuilder().setVersion(version).setRevision(replica.progress().position()).build());
    return Optional.empty();
  }

  private void purge(QueueState queue, Task task) {
    if (TaskPhase.isFinished(task)) {
      tasks.forgetEnded(queue, task);
    } else {
      purges.purge(queue, task);
    }
  }

  private void setPriority(QueueState queue, Task task, int priority) {
    Progress now = replica.progress();
    Task.Builder after = task.toBuilder().setPriority(priority).setRevision(now.position());
    if (TaskPhase.isGranted(task)) {
      tasks.amend(queue, task, after.build());
    } else {
      tasks.replace(queue, task, after.setOrder(now.nextOrder()).build());
    }
  }
}
