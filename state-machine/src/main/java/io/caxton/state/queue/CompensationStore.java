package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Compensation;
import io.caxton.v1.NewTask;
import io.caxton.v1.SagaOrBuilder;
import io.caxton.v1.SagaStepOrBuilder;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Set;

/** Submits what the end of another task asks for, whatever the bounds of queues. */
public final class CompensationStore {
  private static final String UNDO = "/undo";

  private final Replica replica;
  private final QueueStore queues;
  private final TaskStore tasks;
  private Set<String> reserved = Set.of();

  CompensationStore(Replica replica, QueueStore queues, TaskStore tasks) {
    this.replica = replica;
    this.queues = queues;
    this.tasks = tasks;
  }

  /**
   * The ended task as it is stored: it names its compensation if it needs one. What is undone can
   * no longer be completed by a late result.
   */
  Task seal(Fleet fleet, Task ended) {
    if (!ended.hasCompensation()) {
      return ended.getSagaId().isEmpty() || ended.getParkedCount() == 0
          ? ended
          : ended.toBuilder().clearParked().build();
    }
    if (ended.getState() == TaskState.TASK_STATE_COMPLETED) {
      return ended.toBuilder().clearCompensation().build();
    }
    if (ended.getAttempt() > 0) {
      return ended.toBuilder()
          .clearCompensation()
          .clearParked()
          .setCompensationTaskId(freeId(fleet, ended.getId() + UNDO))
          .build();
    }
    // Never granted, so nothing can have been done. A dead letter keeps it: it may be redriven.
    return ended.getState() == TaskState.TASK_STATE_DEAD
        ? ended
        : ended.toBuilder().clearCompensation().build();
  }

  /** Submits the compensation that the stored task names. */
  void follow(Fleet fleet, Task ended, Task stored) {
    if (ended.hasCompensation() && !stored.getCompensationTaskId().isEmpty()) {
      submit(fleet, stored.getCompensationTaskId(), ended.getCompensation(), ended);
    }
  }

  /** Submits a cleanup that a cancelled task had registered, and returns its id. */
  public String submitCleanup(Fleet fleet, String wantedId, Compensation cleanup, Task cancelled) {
    String id = freeId(fleet, wantedId);
    submit(fleet, id, cleanup, cancelled);
    return id;
  }

  private void submit(Fleet fleet, String id, Compensation compensation, Task ended) {
    QueueState queue = queue(fleet, compensation, ended.getQueue());
    Task.Builder row = TaskMaker.of(replica.progress(), queue.name(), compensation, ended.getId());
    if (replica.progress().hasSafeguards()) {
      row.setLineage(Lineages.in(fleet).below(ended));
    }
    insert(
        queue,
        row.setId(id)
            .setFairnessKey(ended.getFairnessKey())
            .setOriginWallMillis(replica.progress().origin(TaskMaker.origin(ended)))
            .setTraceparent(ended.getTraceparent())
            .setTracestate(ended.getTracestate()));
  }

  /** The step of this number, from 1; gives its task's id. */
  public String submitStep(Fleet fleet, SagaOrBuilder saga, int number, NewTask task) {
    String sagaId = saga.getId();
    QueueState queue = queue(fleet, task.getQueue());
    String id = freeId(fleet, sagaId + '/' + number);
    insert(
        queue,
        TaskMaker.of(replica.progress(), queue.name(), task)
            .setId(id)
            .setSagaId(sagaId)
            .setOriginWallMillis(replica.progress().origin(saga.getSubmittedWallMillis()))
            .setSagaStep(number));
    return id;
  }

  /** What undoes the completed step; gives its task's id. */
  public String submitUndo(Fleet fleet, SagaOrBuilder saga, int number, SagaStepOrBuilder step) {
    String sagaId = saga.getId();
    Compensation task = step.getCompensation();
    QueueState queue = queue(fleet, task, step.getTask().getQueue());
    String id = freeId(fleet, sagaId + '/' + number + UNDO);
    Task.Builder undo =
        TaskMaker.of(replica.progress(), queue.name(), task, step.getTaskId())
            .setId(id)
            .setFairnessKey(step.getTask().getFairnessKey())
            .setSagaId(sagaId)
            .setOriginWallMillis(replica.progress().origin(saga.getSubmittedWallMillis()))
            .setSagaStep(number);
    if (replica.progress().hasTraces()) {
      undo.setTraceparent(step.getTask().getTraceparent());
      if (replica.progress().featureLevel() >= FeatureLevel.TIMING) {
        undo.setTracestate(step.getTask().getTracestate());
      }
    }
    insert(queue, undo);
    return id;
  }

  /**
   * Ids that the rest of the same command will use, so that nothing that follows takes one; empty
   * again before the command ends.
   */
  public void reserve(Set<String> ids) {
    reserved = ids;
  }

  private void insert(QueueState queue, Task.Builder task) {
    replica.fleets().touch(queue.fleet());
    if (!tasks.insert(queue, task.build())) {
      throw new IllegalStateException("the id was free: " + task.getId());
    }
  }

  /** A caller may have taken the very id. */
  private String freeId(Fleet fleet, String wanted) {
    String id = wanted;
    while (fleet.tasks().contains(id) || reserved.contains(id)) {
      id += "x";
    }
    return id;
  }

  private QueueState queue(Fleet fleet, Compensation task, String otherwise) {
    return queue(fleet, task.getQueue().isEmpty() ? otherwise : task.getQueue());
  }

  private QueueState queue(Fleet fleet, String given) {
    String name = QueueDefaults.nameOf(given);
    QueueState queue = FleetQueues.of(fleet).get(name);
    return queue != null ? queue : queues.begin(fleet, name);
  }
}
