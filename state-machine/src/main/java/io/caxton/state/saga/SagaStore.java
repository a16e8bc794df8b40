package io.caxton.state.saga;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.CompensationStore;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.StoredTimers;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.Saga;
import io.caxton.v1.SagaState;
import io.caxton.v1.SagaStep;
import io.caxton.v1.SagaStepState;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;

/**
 * The one way to change sagas. While a saga is unfinished exactly one task of it is: the step that
 * runs, or the compensation of the step that is undone.
 */
public final class SagaStore implements TaskFollower {
  /** Finished sagas that a fleet retains below feature level 12. */
  static final int FINISHED_MAX = 10_000;

  private final Replica replica;
  private final CompensationStore compensations;

  /** By the tick at which the fleet's oldest ended saga is forgotten; tie: that saga's order. */
  private final StoredTimers<Saga> timers;

  public SagaStore(Replica replica, TaskStore tasks) {
    this.replica = replica;
    compensations = tasks.compensations();
    timers = new StoredTimers<>(replica.deadlines().upkeep(), FleetTable.SAGAS, RowKeys.DUE);
    tasks.follow(this);
  }

  /** Begins it with its first step; its id is free, its steps wait. */
  void begin(Fleet fleet, Saga saga) {
    submitStep(fleet, saga.toBuilder(), 0);
  }

  /** Null if there is none. */
  static Saga find(Fleet fleet, String sagaId) {
    return fleet == null ? null : fleet.sagas().get(sagaId);
  }

  static boolean isFinished(Saga saga) {
    return saga.getOrder() != 0;
  }

  /** The index of the step whose task, or whose compensation, is not finished. */
  static int current(Saga saga) {
    for (int i = 0; i < saga.getStepsCount(); i++) {
      switch (saga.getSteps(i).getState()) {
        case SAGA_STEP_STATE_RUNNING, SAGA_STEP_STATE_COMPENSATING, SAGA_STEP_STATE_HELD -> {
          return i;
        }
        default -> {
          // Waits, or has ended.
        }
      }
    }
    throw new IllegalStateException("a saga without a task: " + saga.getId());
  }

  /** What its end means for the saga, if it is a task of one. */
  @Override
  public void taskEnded(Fleet fleet, Task task) {
    if (task.getSagaId().isEmpty()) {
      return;
    }
    Saga.Builder saga = sagaOf(fleet, task);
    int index = task.getSagaStep() - 1;
    if (!task.getCompensatesTaskId().isEmpty()) {
      saga.getStepsBuilder(index)
          .setState(SagaStepState.SAGA_STEP_STATE_COMPENSATED)
          .setCompensationFence(task.getFence());
      undoNext(fleet, saga);
    } else if (task.getState() == TaskState.TASK_STATE_COMPLETED) {
      saga.getStepsBuilder(index)
          .setState(SagaStepState.SAGA_STEP_STATE_COMPLETED)
          .setFence(task.getFence());
      if (index + 1 < saga.getStepsCount()) {
        submitStep(fleet, saga, index + 1);
      } else {
        finish(fleet, saga, SagaState.SAGA_STATE_COMPLETED);
      }
    } else {
      boolean cancelled = task.getState() == TaskState.TASK_STATE_CANCELLED;
      saga.getStepsBuilder(index)
          .setState(
              cancelled
                  ? SagaStepState.SAGA_STEP_STATE_CANCELLED
                  : SagaStepState.SAGA_STEP_STATE_FAILED);
      saga.setState(SagaState.SAGA_STATE_COMPENSATING).setCause(cause(task, cancelled));
      undoNext(fleet, saga);
    }
  }

  private static String cause(Task task, boolean cancelled) {
    String step = "step " + task.getSagaStep() + " (" + task.getId() + ") ";
    if (cancelled || task.getFailuresCount() == 0) {
      return step + (cancelled ? "was cancelled" : "failed");
    }
    var last = task.getFailures(task.getFailuresCount() - 1);
    String message = last.getMessage().isEmpty() ? "" : ": " + last.getMessage();
    return step + "is dead, " + last.getCause() + message;
  }

  /** Its compensation is held, or is not any more. */
  @Override
  public void holdChanged(Fleet fleet, Task task) {
    if (task.getSagaId().isEmpty()) {
      return;
    }
    Saga.Builder saga = sagaOf(fleet, task);
    saga.getStepsBuilder(task.getSagaStep() - 1)
        .setState(
            TaskPhase.isHeld(task)
                ? SagaStepState.SAGA_STEP_STATE_HELD
                : SagaStepState.SAGA_STEP_STATE_COMPENSATING);
    put(fleet, saga);
  }

  private Saga.Builder sagaOf(Fleet fleet, Task task) {
    Saga saga = replica.work().read(find(fleet, task.getSagaId()));
    if (saga == null || isFinished(saga) || current(saga) != task.getSagaStep() - 1) {
      throw new IllegalStateException("not the task that its saga waits for: " + task.getId());
    }
    return saga.toBuilder();
  }

  private void submitStep(Fleet fleet, Saga.Builder saga, int index) {
    SagaStep.Builder step = saga.getStepsBuilder(index);
    String id = compensations.submitStep(fleet, saga, index + 1, step.getTask());
    step.setTaskId(id).setState(SagaStepState.SAGA_STEP_STATE_RUNNING);
    step.getTaskBuilder().clearPayload();
    put(fleet, saga);
  }

  private void undoNext(Fleet fleet, Saga.Builder saga) {
    int index = nextToUndo(saga);
    if (index >= 0) {
      undo(fleet, saga, index);
      return;
    }
    boolean cancelled =
        saga.getStepsList().stream()
            .anyMatch(step -> step.getState() == SagaStepState.SAGA_STEP_STATE_CANCELLED);
    finish(fleet, saga, cancelled ? SagaState.SAGA_STATE_CANCELLED : SagaState.SAGA_STATE_FAILED);
  }

  /** The last completed step that can be undone; -1 if none is left. */
  private static int nextToUndo(Saga.Builder saga) {
    for (int i = saga.getStepsCount() - 1; i >= 0; i--) {
      SagaStep step = saga.getSteps(i);
      if (step.getState() == SagaStepState.SAGA_STEP_STATE_COMPLETED && step.hasCompensation()) {
        return i;
      }
    }
    return -1;
  }

  private void undo(Fleet fleet, Saga.Builder saga, int index) {
    SagaStep.Builder step = saga.getStepsBuilder(index);
    String id = compensations.submitUndo(fleet, saga, index + 1, step);
    step.setCompensationTaskId(id).setState(SagaStepState.SAGA_STEP_STATE_COMPENSATING);
    step.getCompensationBuilder().clearPayload();
    put(fleet, saga);
  }

  private void finish(Fleet fleet, Saga.Builder saga, SagaState state) {
    for (SagaStep.Builder step : saga.getStepsBuilderList()) {
      step.getTaskBuilder().clearPayload();
      if (step.hasCompensation()) {
        step.getCompensationBuilder().clearPayload();
      }
    }
    put(
        fleet,
        saga.setState(state)
            .setFinishedTick(replica.progress().tick())
            .setOrder(replica.progress().nextOrder()));
    FleetSagas.of(fleet).finished++;
    while (!replica.progress().keepsFailedWork() && FleetSagas.of(fleet).finished > FINISHED_MAX) {
      forget(fleet, fleet.sagas().range(RowKeys.DUE).first());
    }
    timers.refresh(fleet);
  }

  private void put(Fleet fleet, Saga.Builder builder) {
    Saga saga = builder.setRevision(replica.progress().position()).build();
    replica.fleets().touch(fleet);
    fleet.sagas().put(saga.getId(), saga);
    replica.work().count(saga.getSerializedSize());
    replica.feed().add(fleet.name(), saga);
  }

  private void forget(Fleet fleet, Saga saga) {
    if (saga.getState() == SagaState.SAGA_STATE_FAILED) {
      replica.progress().countDiscard(total -> total.setCompensated(total.getCompensated() + 1));
    }
    replica.work().add(saga.getSerializedSize());
    FleetSagas.of(fleet).finished--;
    replica.fleets().touch(fleet);
    fleet.sagas().remove(saga.getId());
    replica.feed().addRemoved(fleet.name(), saga);
    timers.refresh(fleet);
  }

  /** Forgets the ended one whose retention ended first; false if none is due. */
  boolean sweepFirst() {
    return timers.sweepFirst(replica.progress().tick(), this::forget);
  }

  /** After a load. */
  void rebuild(Fleet fleet) {
    FleetSagas.of(fleet).finished =
        (int) fleet.sagas().freeze().count(IndexKey.of(RowKeys.DUE).build());
    timers.refresh(fleet);
  }
}
