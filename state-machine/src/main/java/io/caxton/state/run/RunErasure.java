package io.caxton.state.run;

import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.Lineages;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.DiskTable;
import io.caxton.state.wait.Waits;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangedTasks;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskOutcome;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.Optional;

/**
 * Erases tasks from the top down. A deleted task can start nothing more, and leaves a tombstone by
 * which {@link ErasurePlan} finds its remains, also after an interruption.
 */
public record RunErasure(
    Replica replica,
    TaskStore tasks,
    Waits waits,
    QuestionStore questions,
    RunStore runs,
    OutcomeErasure mail,
    OwnedDocuments documents) {

  /**
   * False for a task that has taken the id of the one that was found. A resume may move a task's
   * position.
   */
  public static boolean wasFound(Task task, long position) {
    return task.getSubmittedPosition() <= position || task.getRedrivenFrom().equals(task.getId());
  }

  public Optional<Refusal> erase(Fleet fleet, Task task, List<Long> erasures) {
    if (!task.getSagaId().isEmpty() && !TaskPhase.isFinished(task)) {
      return Optional.of(
          Refusals.inUse(
              "task",
              task.getId(),
              "is needed by the saga " + task.getSagaId() + "; erase it after the saga has ended"));
    }
    replica
        .backlog()
        .hold(
            fleet,
            StoredJob.newBuilder()
                .setKind(StoredJob.Kind.KIND_ERASED_TASK)
                .setSubject(Long.toHexString(Lineages.identity(task)))
                .addAllErasures(erasures)
                .setErased(tombstone(task, replica.progress().wallMillis()))
                .build());
    StoredRun run = runs.rows.get(fleet, task.getRunId());
    // Below feature level 12, a redrive passed the run on to another task.
    if (run != null && run.getSubject().equals(task.getId())) {
      stop(fleet, run);
    }
    QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
    if (!TaskPhase.isFinished(task)) {
      tasks.cancel(
          queue,
          fleet.tasks().get(task.getId()).toBuilder().clearCompensation().clearOutcomeTo().build());
    }
    waits.forget(fleet, task.getId());
    waits.suspensions().remove(fleet, task.getId());
    Optional.ofNullable(fleet.tasks().get(task.getId()))
        .ifPresent(ended -> tasks.forgetEnded(queue, ended));
    eraseOutcome(fleet, task);
    return Optional.empty();
  }

  /** Deletes remains up to the work limit. */
  public ChangedTasks.Builder eraseRemains(Fleet fleet, ChangeFoundTasks request) {
    ChangedTasks.Builder done = ChangedTasks.newBuilder();
    if (fleet == null) {
      return done.setProcessed(request.getRemainsCount());
    }
    for (ErasedItem item : request.getRemainsList()) {
      switch (item.getItemCase()) {
        case TASK_ID -> {
          Task task = tasks.read(fleet, item.getTaskId());
          if (task != null
              && wasFound(task, request.getFoundPosition())
              && erase(fleet, task, request.getErasuresList()).isEmpty()) {
            done.setChanged(done.getChanged() + 1);
          }
        }
        case QUESTION_ID -> eraseQuestion(fleet, item.getQuestionId());
        case RUN_ID -> eraseRun(fleet, item.getRunId(), done);
        case MESSAGE, SHARED_MESSAGE -> mail.erase(fleet, item, request);
        case TOMBSTONE ->
            replica.backlog().remove(fleet, StoredJob.Kind.KIND_ERASED_TASK, item.getTombstone());
        case ITEM_NOT_SET -> {}
      }
      done.setProcessed(done.getProcessed() + 1);
      if (replica.work().isExhausted()) {
        break;
      }
    }
    return done;
  }

  /** The fields that other rows refer to. Its end is the last time at which it had its id. */
  static Task tombstone(Task task, long wallMillis) {
    return Task.newBuilder()
        .setId(task.getId())
        .setState(task.getState())
        .setRunId(task.getRunId())
        .setParentRunId(task.getParentRunId())
        .setGroupId(task.getGroupId())
        .setOutcomeTo(task.getOutcomeTo())
        .setRedrivenFrom(task.getRedrivenFrom())
        .setRedrivenTo(task.getRedrivenTo())
        .setOriginWallMillis(task.getOriginWallMillis())
        .setSubmittedPosition(task.getSubmittedPosition())
        .setSubmittedWallMillis(task.getSubmittedWallMillis())
        .setFinishedWallMillis(wallMillis)
        .build();
  }

  /** A run that has ended ignores the cancellation of its task, so it submits no cleanups. */
  private void stop(Fleet fleet, StoredRun run) {
    if (!run.getErased()) {
      runs.rows.put(
          fleet,
          run.toBuilder()
              .setErased(true)
              .setEndedOrder(replica.progress().nextOrder())
              .clearAwaited()
              .clearCancelledTask()
              .clearDueWallMillis()
              .build());
      runs.effects.abandonIntents(fleet, run.getId());
    }
  }

  private void eraseQuestion(Fleet fleet, String id) {
    Question question = questions.get(fleet, id);
    if (question == null) {
      return;
    }
    StoredRun run = replica.work().read(runs.rows.get(fleet, question.getRunId()));
    if (run != null) {
      if (RunRetention.hasTask(fleet, run)) {
        return; // The plan is out of date. The next one erases the task first.
      }
      stop(fleet, run);
    }
    questions.discard(fleet, question);
  }

  private void eraseRun(Fleet fleet, String runId, ChangedTasks.Builder done) {
    StoredRun run = runs.rows.get(fleet, runId);
    if (run != null && !RunRetention.hasTask(fleet, run)) {
      stop(fleet, run);
      if (documents.erase(fleet, run, done)) {
        runs.retention.forget(fleet, runs.rows.get(fleet, runId));
      }
    }
  }

  /** The run that has a copy of the task's outcome. */
  static Optional<StoredRun> parent(FleetRows fleet, Task task) {
    TaskGroup group = fleet.row(FleetTable.GROUPS, task.getGroupId());
    return Optional.ofNullable(
        fleet.row(FleetTable.RUNS, group == null ? task.getParentRunId() : group.getRunId()));
  }

  /** A parent that can still replay must see the outcome that it has seen before. */
  private void eraseOutcome(Fleet fleet, Task task) {
    if (parent(fleet, task)
        .map(replica.work()::read)
        .filter(run -> run.getEndedOrder() == 0 || run.getErased())
        .isPresent()) {
      return;
    }
    DiskTable<TaskOutcome> outcomes = fleet.table(FleetTable.GROUP_OUTCOMES);
    TaskOutcome outcome =
        task.getGroupId().isEmpty() ? null : replica.work().read(outcomes.get(task.getId()));
    if (outcome != null && outcome.getState() != TaskState.TASK_STATE_CANCELLED) {
      outcomes.put(
          task.getId(),
          TaskOutcome.newBuilder()
              .setTaskId(task.getId())
              .setState(TaskState.TASK_STATE_CANCELLED)
              .setErased(true)
              .build());
    }
    RecordedEffect entry = runs.effects.find(fleet, task.getParentRunId(), task.getParentKey());
    if (entry != null && Entries.isSettled(entry) && !entry.getCancelled()) {
      runs.effects.rows.put(
          fleet, Entries.cancelled(entry.toBuilder()).clearResult().setErased(true).build());
    }
  }
}
