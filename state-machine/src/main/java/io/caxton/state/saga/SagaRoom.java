package io.caxton.state.saga;

import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.state.task.Compensations;
import io.caxton.v1.CancelSagaRequest;
import io.caxton.v1.Command;
import io.caxton.v1.ResolveCompensationRequest;
import io.caxton.v1.SubmitSagaRequest;
import java.util.List;

/** What the frame knows of sagas. */
public final class SagaRoom implements Room {
  public static final List<CommandKind<SagaRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getSubmitSaga, SubmitSagaRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demands::of, Audit.NONE)
              .with(
                  SagaChecks::check,
                  room -> new SubmitSaga(room.replica, room.queues, room.sagas)::apply),
          ordinary(Command::getCancelSaga, CancelSagaRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("saga_id"))
              .with(SagaChecks::check, room -> new CancelSaga(room.replica, room.tasks)::apply),
          ordinary(Command::getResolveCompensation, ResolveCompensationRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.of("reply.task_id", "saga_id", "step", "resolution"))
              .with(
                  SagaChecks::check,
                  room -> new ResolveCompensation(room.replica, room.compensations)::apply));

  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;
  private final SagaStore sagas;
  private final Compensations compensations;

  public SagaRoom(Replica replica, QueueStore queues, TaskStore tasks, SagaStore sagas) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
    this.sagas = sagas;
    compensations = new Compensations(replica, tasks);
  }

  @Override
  public void rebuild(Fleet fleet) {
    sagas.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return sagas.sweepFirst();
  }
}
