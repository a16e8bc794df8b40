package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.label.Labels;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Progress;
import io.caxton.v1.Compensation;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import io.caxton.v1.TaskOrBuilder;
import io.caxton.v1.TaskState;

/** Makes the rows of new tasks. */
public final class TaskMaker {
  private static final long HOLD_AFTER_MILLIS = 86_400_000;

  private TaskMaker() {}

  /** As it was submitted; what depends on the caller's own id is left out. */
  public static Task.Builder of(Progress now, String queue, NewTask task) {
    Task.Builder builder =
        begin(now, queue)
            .setState(TaskState.TASK_STATE_PENDING)
            .setPayload(task.getPayload())
            .setPriority(task.getPriority())
            .setAttemptTimeoutMillis(task.getAttemptTimeoutMillis())
            .setDeadlineWallMillis(task.getDeadlineWallMillis())
            .setLeaseMillis(task.getLeaseMillis());
    if (now.hasTraces()) {
      builder.setTraceparent(task.getTraceparent());
    }
    if (now.featureLevel() >= FeatureLevel.TIMING) {
      builder.setTracestate(task.getTracestate());
    }
    if (task.getDelayMillis() != 0) {
      builder.setNotBeforeTick(now.tick() + task.getDelayMillis());
    }
    if (task.getLabelsCount() > 0) {
      builder.addAllLabels(Labels.sorted(task.getLabelsList()));
    }
    if (task.hasRetry()) {
      builder.setRetry(task.getRetry());
    }
    if (!task.getOrderingKey().isEmpty()) {
      builder.setOrderingKey(task.getOrderingKey());
    }
    if (!task.getFairnessKey().isEmpty()) {
      builder.setFairnessKey(task.getFairnessKey());
    }
    if (!task.getCapability().isEmpty()) {
      builder.setCapability(task.getCapability());
    }
    builder
        .setLateResults(task.getLateResults())
        .setOutcomeTo(task.getOutcomeTo())
        .setPauseOnFailure(task.getPauseOnFailure());
    if (task.getClearedOptionsCount() > 0) {
      builder.addAllClearedOptions(task.getClearedOptionsList());
    }
    if (task.getChargesCount() > 0) {
      builder.addAllCharges(task.getChargesList());
    }
    if (task.getCapsCount() > 0) {
      builder.addAllCaps(task.getCapsList());
    }
    TimeOuts.begin(
        builder,
        task.getStartTimeoutMillis(),
        task.getTotalTimeoutMillis(),
        task.getDelayMillis(),
        now.tick());
    if (task.getDueWallMillis() != 0) {
      TimeOuts.dueAt(builder, task.getDueWallMillis(), now);
    }
    if (task.getDeadlineAfterMillis() != 0) {
      builder.setDeadlineWallMillis(now.wallMillis() + task.getDeadlineAfterMillis());
    }
    if (task.hasCompensation()) {
      builder.setCompensation(task.getCompensation());
    }
    return builder;
  }

  /** A new task with the payload and settings of one that has ended. Its timeouts restart. */
  private static Task.Builder again(Progress now, Fleet fleet, Task stored) {
    Task ended = TaskContent.COMPENSATION.attach(fleet, TaskContent.PAYLOAD.attach(fleet, stored));
    Task.Builder task =
        begin(now, ended.getQueue())
            .setState(TaskState.TASK_STATE_PENDING)
            .setPayload(ended.getPayload())
            .addAllLabels(ended.getLabelsList())
            .setPriority(ended.getPriority())
            .setAttemptTimeoutMillis(ended.getAttemptTimeoutMillis())
            .setLeaseMillis(ended.getLeaseMillis())
            .setOrderingKey(ended.getOrderingKey())
            .setFairnessKey(ended.getFairnessKey())
            .setCapability(ended.getCapability())
            .setLateResults(ended.getLateResults())
            .setPauseOnFailure(ended.getPauseOnFailure())
            .setHasDeclaredOptions(ended.getHasDeclaredOptions())
            .addAllClearedOptions(ended.getClearedOptionsList())
            .addAllCharges(ended.getChargesList())
            .addAllCaps(ended.getCapsList())
            .setTraceparent(ended.getTraceparent())
            .setTracestate(ended.getTracestate());
    if (now.hasSafeguards()) {
      Lineages.in(fleet).of(ended).ifPresent(task::setLineage);
    }
    if (ended.hasRetry()) {
      task.setRetry(ended.getRetry());
    }
    if (ended.hasCompensation()) {
      task.setCompensation(ended.getCompensation());
    }
    if (ended.getDeadlineWallMillis() > now.wallMillis()) {
      task.setDeadlineWallMillis(ended.getDeadlineWallMillis());
    }
    TimeOuts.begin(
        task, ended.getStartTimeoutMillis(), ended.getTotalTimeoutMillis(), 0, now.tick());
    if (ended.getDueWallMillis() > now.wallMillis()) {
      TimeOuts.dueAt(task, ended.getDueWallMillis(), now);
    }
    return task;
  }

  /** A fork or redrive, which an erasure of the original must find with all that it starts. */
  public static Task.Builder copy(Progress now, Fleet fleet, Task original) {
    Task.Builder task = again(now, fleet, original);
    return now.hasSafeguards()
        ? task.addAllCopiedFrom(Lineages.in(fleet).below(original).getAncestorsList())
        : task;
  }

  /** The failed task with new attempts and timeouts. */
  public static Task.Builder resumed(Progress now, Fleet fleet, Task failed) {
    return again(now, fleet, failed)
        .setId(failed.getId())
        .setRedrivenFrom(failed.getId())
        .addAllCopiedFrom(failed.getCopiedFromList())
        .setContentHash(failed.getContentHash())
        .setSubmittedPosition(failed.getSubmittedPosition())
        .setSubmittedIndex(failed.getSubmittedIndex())
        .setSubmittedWallMillis(failed.getSubmittedWallMillis())
        .setOriginWallMillis(failed.getOriginWallMillis())
        .setRunId(failed.getRunId())
        .setVersion(failed.getVersion())
        .setContinuations(failed.getContinuations())
        .setOutcomeTo(failed.getOutcomeTo())
        .setParentRunId(failed.getParentRunId())
        .setParentKey(failed.getParentKey())
        .setSagaId(failed.getSagaId())
        .setSagaStep(failed.getSagaStep())
        // A group has already counted the failure of a dead member.
        .setGroupId(failed.hasPause() ? failed.getGroupId() : "")
        // Only a task that has had an attempt is compensated.
        .setAttempt(
            failed.hasCompensation() || !failed.getSagaId().isEmpty() ? failed.getAttempt() : 0);
  }

  /** The origin that work derived from this task inherits. */
  public static long origin(TaskOrBuilder task) {
    return task.getOriginWallMillis() != 0
        ? task.getOriginWallMillis()
        : task.getSubmittedWallMillis();
  }

  /** What undoes the task of this id. */
  static Task.Builder of(Progress now, String queue, Compensation task, String undone) {
    long holdAfter = task.getHoldAfterMillis() == 0 ? HOLD_AFTER_MILLIS : task.getHoldAfterMillis();
    Task.Builder builder =
        begin(now, queue)
            .setState(TaskState.TASK_STATE_COMPENSATING)
            .setPayload(task.getPayload())
            .addAllLabels(Labels.sorted(task.getLabelsList()))
            .setPriority(task.getPriority())
            .setAttemptTimeoutMillis(task.getAttemptTimeoutMillis())
            .setLeaseMillis(task.getLeaseMillis())
            .setCompensatesTaskId(undone)
            .setHoldAfterMillis(holdAfter)
            .setHoldAtTick(now.tick() + holdAfter);
    if (task.hasRetry()) {
      builder.setRetry(task.getRetry());
    }
    return builder;
  }

  private static Task.Builder begin(Progress now, String queue) {
    return Task.newBuilder()
        .setQueue(queue)
        .setSubmittedPosition(now.position())
        .setRevision(now.position())
        .setSubmittedWallMillis(now.wallMillis())
        .setOrder(now.nextOrder());
  }
}
