package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.FanOut;
import io.caxton.state.replica.WorkLimit;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.IndexKey;
import io.caxton.state.task.PlannedSubmits;
import io.caxton.state.task.SubmitTasks;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.StartChild;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts and cancels the tasks and questions that belong to a run's entries. */
record RunChildren(
    TaskStore tasks, SubmitTasks submits, QuestionStore questions, EffectStore effects) {
  Optional<Refusal> start(
      Fleet fleet, RecordedEffect.Builder entry, StartChild child, long origin) {
    String id = entry.getRunId() + '/' + entry.getKey();
    NewTask task = child.getTask().toBuilder().setId(id).build();
    Optional<Refusal> refusal =
        fleet.tasks().contains(id)
            ? Optional.of(Refusals.taken("task", id))
            : submits
                .check(fleet, task, new PlannedSubmits())
                .or(() -> FanOut.check(fleet, entry.getRunId(), List.of(task)));
    if (refusal.isEmpty()) {
      submits.submitLinked(
          fleet,
          task,
          entry.getIndex(),
          row ->
              row.setParentRunId(entry.getRunId())
                  .setParentKey(entry.getKey())
                  .setOriginWallMillis(origin));
      entry
          .setChildId(id)
          .setName(QueueDefaults.nameOf(task.getQueue()))
          .setDetached(child.getDetached());
    }
    return refusal;
  }

  RecordedEffect cancel(Fleet fleet, StoredRun.Builder run, RecordedEffect entry) {
    if (!Entries.isWaiting(entry)) {
      return entry;
    }
    // An erasure deletes a run's questions before its entries.
    Question question = entry.hasQuestion() ? questions.get(fleet, entry.getChildId()) : null;
    if (question != null) {
      Question closed = questions.withdraw(fleet, question);
      return effects.put(fleet, run, Entries.withQuestion(entry.toBuilder(), closed));
    }
    Task child =
        entry.getKind() == EntryKind.ENTRY_KIND_CHILD
            ? fleet.tasks().get(entry.getChildId())
            : null;
    if (child != null && !TaskPhase.isFinished(child)) {
      tasks.cancel(FleetQueues.of(fleet).get(child.getQueue()), child);
    }
    return effects.put(fleet, run, Entries.cancelled(entry.toBuilder()));
  }

  /**
   * Submits the cleanups of a cancelled task, latest first, and cancels its children. Returns false
   * if a later command must continue.
   */
  boolean taskCancelled(Fleet fleet, StoredRun.Builder run, WorkLimit work) {
    if (work.isExhausted()) {
      return false;
    }
    Task task = run.getCancelledTask();
    byte[] prefix = HistoryKeys.waiting(run.getId()).build();
    Iterator<RecordedEffect> waiting =
        fleet
            .table(FleetTable.EFFECTS)
            .freeze()
            .scan(prefix, prefix, IndexKey.after(prefix), true)
            .iterator();
    while (waiting.hasNext() && !work.isReached()) {
      RecordedEffect entry = work.read(waiting.next());
      if (entry.hasCleanup()) {
        String id =
            tasks
                .compensations()
                .submitCleanup(fleet, run.getId() + '/' + entry.getKey(), entry.getCleanup(), task);
        effects.put(
            fleet,
            run,
            entry.toBuilder()
                .clearCleanup()
                .setChildId(id)
                .setState(EffectState.EFFECT_STATE_DONE));
      } else if (!entry.getDetached()) {
        cancel(fleet, run, entry);
      }
    }
    return !waiting.hasNext();
  }

  /** Children continue, and their outcomes are still recorded. */
  void runEnded(Fleet fleet, StoredRun.Builder run, WorkLimit work) {
    if (work.isExhausted()) {
      return;
    }
    waiting(fleet, run)
        .takeWhile(entry -> !work.isExhausted())
        .map(work::read)
        .filter(entry -> entry.getKind() != EntryKind.ENTRY_KIND_CHILD)
        .forEach(entry -> cancel(fleet, run, entry));
  }

  /** Lets a parent that died of this child's failure wait for the redriven child instead. */
  void redriven(Fleet fleet, StoredRun.Builder parent, Task child) {
    Task task = fleet.tasks().get(parent.getSubject());
    RecordedEffect entry = effects.find(fleet, parent.getId(), child.getParentKey());
    boolean idle = task != null && (TaskPhase.isDeadLetter(task) || task.getAttempt() == 0);
    // A parent that has recorded anything since may have acted on the failure.
    if (idle
        && parent.getChildren() == 0
        && entry.getChildId().equals(child.getRedrivenFrom())
        && effects
            .matching(
                fleet,
                parent.getId(),
                key -> HistoryKeys.begunPosition(key) > entry.getEndedPosition())
            .allMatch(Entries::isJoin)) {
      effects.put(
          fleet,
          parent,
          entry.toBuilder()
              .setState(EffectState.EFFECT_STATE_WAITING)
              .setChildId(child.getId())
              .clearFailure()
              .clearEndedPosition()
              .clearEndedWallMillis());
    }
  }

  private Stream<RecordedEffect> waiting(Fleet fleet, StoredRun.Builder run) {
    return effects.rows.scan(fleet, HistoryKeys.waiting(run.getId()));
  }
}
