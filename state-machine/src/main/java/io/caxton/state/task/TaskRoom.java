package io.caxton.state.task;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.Command;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.ExtendTasksRequest;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.SettleLateResultRequest;
import io.caxton.v1.SubmitTasksRequest;
import java.util.List;

/** What the frame knows of tasks. */
public final class TaskRoom implements Room {
  private static final int LARGE_RESULTS_BYTES = 64 << 10;

  public static final List<CommandKind<TaskRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getSubmitTasks, SubmitTasksRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demands::of, Audit.NONE)
              .with(
                  TaskChecks::check,
                  room -> new SubmitTasks(room.replica, room.queues, room.tasks)::apply),
          ordinary(Command::getClaimTasks, ClaimTasksRequest::getCall)
              .comparedAs(request -> request.toBuilder().clearWaitMillis().build())
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  TaskChecks::check,
                  room -> new ClaimTasks(room.replica, room.tasks, room.returns)::apply),
          finishing(Command::getExtendTasks, ExtendTasksRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(TaskChecks::check, room -> new ExtendTasks(room.replica, room.tasks)::apply),
          finishing(Command::getCompleteTasks, CompleteTasksRequest::getCall)
              .policy(TaskRoom::footprint, Demand::exempt, Audit.NONE)
              .with(TaskChecks::check, room -> new CompleteTasks(room.replica, room.tasks)::apply),
          finishing(Command::getFailTasks, FailTasksRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(TaskChecks::check, room -> new FailTasks(room.replica, room.returns)::apply),
          finishing(Command::getReleaseTasks, ReleaseTasksRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(TaskChecks::check, room -> new ReleaseTasks(room.replica, room.returns)::apply),
          ordinary(Command::getCancelTasks, CancelTasksRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("task_ids"))
              .with(TaskChecks::check, room -> new CancelTasks(room.replica, room.tasks)::apply),
          finishing(Command::getSettleLateResult, SettleLateResultRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("task_id", "accept"))
              .with(
                  TaskChecks::check,
                  room -> new SettleLateResult(room.replica, room.tasks)::apply));

  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;
  private final TaskReturns returns;
  private final TaskSweep sweep;

  public TaskRoom(Replica replica, QueueStore queues, TaskStore tasks) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
    Compensations compensations = new Compensations(replica, tasks);
    returns = new TaskReturns(replica, tasks, compensations);
    sweep = new TaskSweep(replica, queues, tasks, returns, compensations);
  }

  @Override
  public boolean sweepFirst() {
    return sweep.sweepFirst();
  }

  private static Footprint footprint(CompleteTasksRequest request) {
    return request.getSerializedSize() > LARGE_RESULTS_BYTES
        ? Footprint.RESULTS
        : Footprint.BY_PRIORITY;
  }
}
