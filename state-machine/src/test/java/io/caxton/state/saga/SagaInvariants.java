package io.caxton.state.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.RowKeys;
import io.caxton.state.index.SagaKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.Saga;
import io.caxton.v1.SagaState;
import io.caxton.v1.SagaStep;
import io.caxton.v1.SagaStepState;
import io.caxton.v1.Task;

/** Whatever must hold between sagas and their tasks. */
public final class SagaInvariants {
  private SagaInvariants() {}

  public static void check(Replica replica) {

    for (Fleet fleet : replica.fleets().all()) {
      FleetSagas sagas = FleetSagas.of(fleet);
      long finished =
          fleet.sagas().freeze().values().stream().filter(SagaStore::isFinished).count();
      assertThat(sagas.finished).isEqualTo(finished);
      assertThat(fleet.sagas().freeze().count(IndexKey.of(RowKeys.DUE).build()))
          .as("saga timers")
          .isEqualTo(finished);
      for (Saga saga : fleet.sagas().freeze().values()) {
        if (SagaStore.isFinished(saga)) {
          ended(saga);
          assertThat(replica.deadlines().nextTick())
              .isLessThanOrEqualTo(saga.getFinishedTick() + SagaKeys.RETENTION_MILLIS);
        } else {
          unfinished(fleet, saga);
        }
      }
      tasks(fleet);
    }
  }

  private static void ended(Saga saga) {
    for (SagaStep step : saga.getStepsList()) {
      assertThat(step.getState())
          .isNotIn(
              SagaStepState.SAGA_STEP_STATE_RUNNING,
              SagaStepState.SAGA_STEP_STATE_COMPENSATING,
              SagaStepState.SAGA_STEP_STATE_HELD);
      if (saga.getState() != SagaState.SAGA_STATE_COMPLETED) {
        assertThat(
                step.getState() == SagaStepState.SAGA_STEP_STATE_COMPLETED
                    && step.hasCompensation())
            .as("left undone: %s", saga)
            .isFalse();
      }
    }
  }

  /** Exactly one unfinished task, which is the one it names. */
  private static void unfinished(Fleet fleet, Saga saga) {
    SagaStep step = saga.getSteps(SagaStore.current(saga));
    boolean undoes = saga.getState() == SagaState.SAGA_STATE_COMPENSATING;
    Task task = fleet.tasks().get(undoes ? step.getCompensationTaskId() : step.getTaskId());
    assertThat(TaskPhase.isFinished(task)).as("%s waits for %s", saga, task).isFalse();
    assertThat(TaskPhase.isCompensating(task)).isEqualTo(undoes);
    assertThat(TaskPhase.isHeld(task))
        .isEqualTo(step.getState() == SagaStepState.SAGA_STEP_STATE_HELD);
  }

  /** No unfinished task belongs to a saga that does not wait for it. */
  private static void tasks(Fleet fleet) {
    for (Task task : fleet.tasks().freeze().values()) {
      if (!task.getSagaId().isEmpty() && !TaskPhase.isFinished(task)) {
        Saga saga = SagaStore.find(fleet, task.getSagaId());
        assertThat(SagaStore.current(saga)).isEqualTo(task.getSagaStep() - 1);
      }
    }
  }
}
