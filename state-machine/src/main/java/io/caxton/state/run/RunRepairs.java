package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.group.GroupStore;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.queue.TaskMaker;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.wait.Waits;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskOutcome;
import io.caxton.v1.TaskPause;
import io.caxton.v1.TaskState;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Pauses tasks, and resumes paused and failed ones under their own ids. */
public final class RunRepairs implements TaskFollower {
  private final Replica replica;
  private final TaskStore tasks;
  private final Waits waits;
  private final RunStore runs;

  // Shared by the tasks that the command at this position selects.
  private long selectedAt;
  private RunFamily selected;

  public RunRepairs(Replica replica, TaskStore tasks, Waits waits, RunStore runs) {
    this.replica = replica;
    this.tasks = tasks;
    this.waits = waits;
    this.runs = runs;
    replica
        .backlog()
        .on(
            StoredJob.Kind.KIND_RESUME_CHILDREN,
            (fleet, runId, cursor) -> {
              List<String> words = List.of(cursor.split(" ", -1));
              resumeChildren(
                  fleet, runId, Integer.parseInt(words.getFirst()), words.subList(1, words.size()));
            });
  }

  public void pause(QueueState queue, Task task) {
    Progress now = replica.progress();
    tasks.amend(
        queue,
        task,
        task.toBuilder()
            .setPause(TaskPause.newBuilder().setTick(now.tick()))
            .setRevision(now.position())
            .build());
  }

  /**
   * {@code index} orders the tasks of one command. {@code forced} names failures that are retried
   * in any case.
   */
  public Optional<Refusal> resume(Fleet fleet, Task task, int index, List<String> forced) {
    if (selectedAt != replica.progress().position()) {
      selectedAt = replica.progress().position();
      selected = family(fleet, forced);
    }
    if (TaskPhase.hasFailed(task)) {
      RunFamily.Ancestors ancestors = selected.ancestors(task);
      if (!ancestors.objection().isEmpty()) {
        ancestors
            .undecided()
            .ifPresent(
                run ->
                    runs.rows.put(
                        fleet,
                        run.toBuilder().setResumedPosition(replica.progress().position()).build()));
        return Optional.of(Refusals.inUse("task", task.getId(), ancestors.objection()));
      }
      // A parent that stays dead still records the child's result, for its own resume.
      ancestors
          .reopened()
          .forEach(parent -> reopen(fleet, parent.getRunId(), selected.plan(parent), selected));
      revive(fleet, task, index, selected, false);
      noteResume(fleet, task);
    } else if (task.hasPause()) {
      Optional<String> objection = selected.objectionToRetry(task);
      if (objection.isPresent()) {
        return objection.map(text -> Refusals.inUse("task", task.getId(), text));
      }
      unpause(fleet, task);
    }
    resumeChildrenAfterwards(fleet, task.getRunId(), forced);
    return Optional.empty();
  }

  /** A dead message is delivered again. */
  public void redelivered(Fleet fleet, InboxMessage message) {
    runs.afterwards(
        fleet,
        message.getRunId(),
        run -> {
          if (replica.progress().hasSafeguards()) {
            RunFamily family = family(fleet, List.of());
            reopen(
                fleet,
                run.getId(),
                family.plan(
                    run.getId(),
                    FailedAttempt.newBuilder().setMessage(message.getFailure()).build()),
                family);
            resumeChildrenAfterwards(fleet, run.getId(), List.of());
          } else {
            runs.effects.forgive(fleet, run.getId());
          }
        });
  }

  @Override
  public boolean reportsToParent(Fleet fleet, Task task) {
    if (!replica.progress().hasSafeguards() || task.getParentRunId().isEmpty()) {
      return false;
    }
    StoredRun parent = runs.rows.get(fleet, task.getParentRunId());
    return parent != null
        && parent.getEndedOrder() == 0
        && !runs.effects.find(fleet, parent.getId(), task.getParentKey()).getDetached();
  }

  private void noteResume(Fleet fleet, Task task) {
    if (!task.getRunId().isEmpty()) {
      runs.rows.put(
          fleet,
          runs.rows.get(fleet, task.getRunId()).toBuilder()
              .setResumedPosition(replica.progress().position())
              .build());
    }
  }

  /**
   * A handler may raise the failures that it has collected one by one, or long after the operator's
   * resume.
   */
  @Override
  public boolean resumesAfter(Fleet fleet, Task task, FailedAttempt failure) {
    StoredRun run =
        task.getRunId().isEmpty() || task.hasPause() ? null : runs.rows.get(fleet, task.getRunId());
    if (run == null || run.getResumedPosition() == 0) {
      return false;
    }
    List<String> old =
        RepairPlan.fatal(failure).keySet().stream()
            .filter(
                key -> {
                  RecordedEffect entry = runs.effects.find(fleet, run.getId(), key);
                  return entry != null
                      && entry.getEndedPosition() < run.getResumedPosition()
                      && (entry.getFailures() > 0 || !Entries.isCall(entry));
                })
            .toList();
    RunFamily family = family(fleet, List.of());
    boolean cappedEarlier =
        task.getFence() < run.getCappedPosition()
            && run.getCappedPosition() < run.getResumedPosition()
            && TaskPhase.isGranted(task);
    if (!cappedEarlier
        && (old.isEmpty() || old.stream().noneMatch(family.plan(run.getId(), failure)::retries))) {
      return false;
    }
    replica.afterwards(
        () -> {
          Task paused = fleet.tasks().get(task.getId());
          if (paused != null && paused.hasPause()) {
            revive(fleet, paused, 0, family, task.getResumedWithParent());
            resumeChildrenAfterwards(fleet, run.getId(), List.of());
          }
        });
    return true;
  }

  private RunFamily family(Fleet fleet, List<String> forced) {
    return new RunFamily(fleet, runId -> RunHistory.of(fleet, runId), replica.work()::add, forced);
  }

  /** The time of the pause counts toward no timeout. */
  private void unpause(Fleet fleet, Task task) {
    Progress now = replica.progress();
    long millis = now.tick() - task.getPause().getTick();
    Task.Builder after =
        task.toBuilder()
            .clearPause()
            .setRevision(now.position())
            .setStartByTick(task.getStartByTick() == 0 ? 0 : task.getStartByTick() + millis)
            .setEndByTick(task.getEndByTick() == 0 ? 0 : task.getEndByTick() + millis);
    QueueState queue = FleetQueues.of(fleet).get(task.getQueue());
    if (TaskPhase.isGranted(task)) {
      tasks.amend(queue, task, after.build());
    } else {
      tasks.replace(queue, task, after.setOrder(now.nextOrder()).build());
    }
    if (waits.isBlocked(fleet, task.getId())) {
      waits.wakeSubject(fleet, task.getId());
    }
  }

  private void revive(Fleet fleet, Task failed, int index, RunFamily family, boolean withParent) {
    Task.Builder task =
        TaskMaker.resumed(replica.progress(), fleet, failed).setResumedWithParent(withParent);
    if (!failed.getRunId().isEmpty()) {
      runs.rows.put(
          fleet,
          runs.rows.get(fleet, failed.getRunId()).toBuilder()
              .clearEndedWallMillis()
              .clearAwaited()
              .build());
      runs.effects.abandonIntents(fleet, failed.getRunId());
      reopen(fleet, failed.getRunId(), family.plan(failed), family);
    }
    if (!failed.hasPause() && !failed.getOrderingKey().isEmpty()) {
      // A later task may now hold the key. The run's id must not depend on the new place in line.
      task.setRunId(failed.getRunId().isEmpty() ? runs.begin(fleet, failed) : failed.getRunId())
          .setSubmittedPosition(replica.progress().position())
          .setSubmittedIndex(index);
    }
    tasks.followers().forEach(follower -> follower.resumed(fleet, failed));
    waits.forget(fleet, failed.getId());
    waits.suspensions().remove(fleet, failed.getId());
    tasks.replace(
        FleetQueues.of(fleet).get(failed.getQueue()), failed, replica.work().read(task.build()));
  }

  private void reopen(Fleet fleet, String runId, RepairPlan plan, RunFamily family) {
    for (RepairPlan.Decision decision : plan.decisions.values()) {
      RecordedEffect entry = decision.entry();
      if (decision.verdict() == RepairPlan.Verdict.REPEAT_STEP) {
        rewrite(
            fleet,
            entry,
            row ->
                row.setState(EffectState.EFFECT_STATE_FAILED)
                    .clearResult()
                    .setSettled(DiscardEffect.DISCARDED));
      } else if (decision.verdict() == RepairPlan.Verdict.WAIT_AGAIN) {
        rewrite(fleet, entry, RunRepairs::waiting);
      } else if (plan.retries(entry.getKey()) && entry.getKind() == EntryKind.ENTRY_KIND_SIGNAL) {
        long now = replica.progress().wallMillis();
        rewrite(
            fleet,
            entry,
            row ->
                waiting(row)
                    .clearTimedOut()
                    .clearResult()
                    .clearChildId()
                    .clearSignalIndex()
                    .setDueWallMillis(
                        row.getDueWallMillis() == 0
                            ? 0
                            : now + row.getDueWallMillis() - row.getBegunWallMillis())
                    .setBegunWallMillis(now));
      } else if (plan.retries(entry.getKey())
          && plan.isForced(entry.getKey())
          && entry.getKind() == EntryKind.ENTRY_KIND_EFFECT) {
        // Adapters read this note, and otherwise keep a failure that a model may have handled.
        rewrite(
            fleet,
            entry,
            row -> row.clearFailures().setSettled("retry requested after try " + row.getTries()));
      } else if (decision.verdict() == RepairPlan.Verdict.RETRY) {
        rewrite(
            fleet,
            entry,
            row ->
                Entries.isCall(entry)
                    ? row.clearFailures()
                    : waiting(row)
                        .setChildId(family.child(runId, entry.getChildId()).orElseThrow().getId()));
      }
    }
    plan.followers.forEach(
        entry ->
            rewrite(
                fleet,
                entry,
                row ->
                    row.setOrigin(
                        row.getOrigin().toBuilder()
                            .clearTurn()
                            .clearInsertedAt()
                            .setRepaired(true))));
  }

  private static RecordedEffect.Builder waiting(RecordedEffect.Builder entry) {
    return entry
        .setState(EffectState.EFFECT_STATE_WAITING)
        .clearCancelled()
        .clearInDoubt()
        .clearFailure()
        .clearOutcome()
        .clearEndedPosition()
        .clearEndedWallMillis();
  }

  private void rewrite(
      Fleet fleet, RecordedEffect entry, UnaryOperator<RecordedEffect.Builder> change) {
    runs.effects.rows.put(
        fleet,
        change
            .apply(runs.effects.find(fleet, entry.getRunId(), entry.getKey()).toBuilder())
            .build());
  }

  private void resumeChildrenAfterwards(Fleet fleet, String runId, List<String> forced) {
    if (fleet.hasKey(FleetTable.EFFECTS, HistoryKeys.waiting(runId).build())) {
      replica.afterwards(() -> resumeChildren(fleet, runId, 0, forced));
    }
  }

  private void resumeChildren(Fleet fleet, String runId, int fromIndex, List<String> forced) {
    RunFamily family = family(fleet, forced);
    for (Iterator<RecordedEffect> entries = family.waiting(runId, fromIndex).iterator();
        entries.hasNext(); ) {
      RecordedEffect entry = entries.next();
      if (replica.work().isExhausted()) {
        replica
            .backlog()
            .add(
                fleet,
                StoredJob.Kind.KIND_RESUME_CHILDREN,
                runId,
                entry.getIndex() + " " + String.join(" ", forced));
        return;
      }
      if (replica.work().read(entry).getKind() != EntryKind.ENTRY_KIND_CHILD) {
        continue;
      }
      // A child that has been deleted meanwhile counts as cancelled.
      Task child =
          family
              .child(runId, entry.getChildId())
              .orElse(Task.newBuilder().setState(TaskState.TASK_STATE_CANCELLED).build());
      if (TaskPhase.hasFailed(child)) {
        revive(fleet, child, entry.getIndex(), family, true);
        noteResume(fleet, child);
        resumeChildrenAfterwards(fleet, child.getRunId(), forced);
      } else if (TaskPhase.isFinished(child)) {
        TaskOutcome outcome =
            replica.work().read(GroupStore.outcome(TaskContent.RESULT.attach(fleet, child)));
        runs.wakeups.settleAfterwards(
            fleet,
            runId,
            entry.getKey(),
            entry.getChildId(),
            row -> Entries.withOutcome(row, outcome));
      } else {
        if (child.getCapsCount() > 0) {
          // It may have reached the old limit without having reported its failure yet.
          noteResume(fleet, child);
        }
        resumeChildrenAfterwards(fleet, child.getRunId(), forced);
      }
    }
  }
}
