package io.caxton.state.deadletter;

import static io.caxton.state.frame.CommandKind.internal;
import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.queue.PurgeQueue;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.run.RunErasure;
import io.caxton.state.run.RunRepairs;
import io.caxton.state.task.CancelTasks;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Command;
import io.caxton.v1.PurgeDeadTasksRequest;
import io.caxton.v1.RedriveTasksRequest;
import java.util.List;

/** What the frame knows of dead letters. */
public final class DeadLetterRoom implements Room {
  public static final List<CommandKind<DeadLetterRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getRedriveTasks, RedriveTasksRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::rateOnly,
                  Audit.of("reply.results.task_id", "selection.filter.queue"))
              .with(DeadChecks::check, room -> room.redrives::apply),
          ordinary(Command::getPurgeDeadTasks, PurgeDeadTasksRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.of("reply.results.task_id", "selection.filter.queue"))
              .with(
                  DeadChecks::check,
                  room -> new PurgeDeadTasks(room.replica, room.tasks, room.letters)::apply),
          internal(
              CommandKind.finishing(Command::getChangeFoundTasks, ChangeFoundTasks::getCall),
              Audit.of("task_ids", "change", "priority", "version", "retry_keys", "reply.changed"),
              room ->
                  new ChangeFound(
                          room.replica,
                          room.tasks,
                          room.cancels,
                          room.purges,
                          room.redrives,
                          room.repairs,
                          room.erasure)
                      ::apply));

  private final Replica replica;
  private final TaskStore tasks;
  private final CancelTasks cancels;
  private final PurgeQueue purges;
  private final DeadLetters letters;
  private final RunRepairs repairs;
  private final RunErasure erasure;
  private final RedriveTasks redrives;

  public DeadLetterRoom(
      Replica replica, QueueStore queues, TaskStore tasks, RunRepairs repairs, RunErasure erasure) {
    this.erasure = erasure;
    this.repairs = repairs;
    this.replica = replica;
    this.tasks = tasks;
    cancels = new CancelTasks(replica, tasks);
    purges = new PurgeQueue(replica, queues, tasks);
    letters = new DeadLetters(replica, queues);
    redrives = new RedriveTasks(replica, tasks, letters, repairs);
  }
}
