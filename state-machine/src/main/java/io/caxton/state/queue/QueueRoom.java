package io.caxton.state.queue;

import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteQueueRequest;
import io.caxton.v1.PurgeQueueRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.SteerQueueRequest;
import io.caxton.v1.Sweep;
import java.util.List;

/** What the frame knows of queues. */
public final class QueueRoom implements Room {
  public static final List<CommandKind<QueueRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getPutQueue, PutQueueRequest::getCall)
              .policy(
                  Footprint.SETUP,
                  Demand::rateOnly,
                  Audit.of(
                      "queue.name",
                      "queue.retention_millis",
                      "queue.retention_tasks",
                      "queue.dead_retention_millis",
                      "queue.dead_tasks_max",
                      "queue.tasks_max",
                      "queue.running_max",
                      "queue.rate_tasks"))
              .with(QueueChecks::check, room -> new PutQueue(room.replica, room.queues)::apply),
          ordinary(Command::getSteerQueue, SteerQueueRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY, Demand::exempt, Audit.of("queue", "paused", "draining"))
              .with(QueueChecks::check, room -> new SteerQueue(room.replica, room.queues)::apply),
          ordinary(Command::getPurgeQueue, PurgeQueueRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("queue", "reply.purged"))
              .with(
                  QueueChecks::check,
                  room -> new PurgeQueue(room.replica, room.queues, room.tasks)::apply),
          ordinary(Command::getDeleteQueue, DeleteQueueRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("queue"))
              .with(
                  QueueChecks::check,
                  room -> new DeleteQueue(room.replica, room.queues, room.tasks)::apply));

  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;

  public QueueRoom(Replica replica, QueueStore queues, TaskStore tasks) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
  }

  @Override
  public void rebuild(Fleet fleet) {
    tasks.rebuild(fleet);
  }

  @Override
  public void safeguardsBegan(Fleet fleet) {
    // A timer may be due only because of the previous level's limit on dead letters.
    FleetQueues.of(fleet).all().forEach(queues::setRetention);
  }

  @Override
  public boolean forgetFirst(Fleet fleet, Sweep sweep) {
    return queues.sweepFirst(fleet, sweep.getIdleQueueMillis());
  }

  @Override
  public long nextForgetTick(Fleet fleet, Sweep sweep) {
    return replica.progress().overAt(FleetQueues.of(fleet).idle(), sweep.getIdleQueueMillis());
  }
}
