package io.caxton.state.run;

import io.caxton.state.budget.BudgetStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.group.GroupStore;
import io.caxton.state.hash.Hash64;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.Lineages;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.queue.TaskMaker;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.SubmitTasks;
import io.caxton.state.wait.Waits;
import io.caxton.v1.Agent;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Question;
import io.caxton.v1.RunResult;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.Task;
import io.caxton.v1.TaskOrBuilder;
import io.caxton.v1.TaskState;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;

/** How runs begin, and end with their task or message. */
public final class RunStore implements TaskFollower {
  static final int ENTRIES_MAX = 10_000;

  /** Dead letters and messages may go without a word: so often a run looks for its subject. */
  static final long LOOK_MILLIS = 86_400_000;

  private final Replica replica;
  private final Waits waits;
  private final TaskStore tasks;
  final RunRetention retention;
  private final QuestionStore questions;
  private final GroupStore groups;
  final IndexedRows<StoredRun> rows;
  final EffectStore effects;
  final RunParts parts;
  final SignalStore signals;
  final RunChildren children;
  final RunWakeups wakeups;

  public RunStore(
      Replica replica,
      Waits waits,
      TaskStore tasks,
      SubmitTasks submits,
      BudgetStore budgets,
      QuestionStore questions,
      GroupStore groups) {
    this.replica = replica;
    this.waits = waits;
    this.tasks = tasks;
    this.questions = questions;
    this.groups = groups;
    rows = new IndexedRows<>(replica, FleetTable.RUNS, StoredRun::getId);
    effects = new EffectStore(replica, budgets);
    parts = new RunParts(replica.bodies());
    signals = new SignalStore(replica);
    retention = new RunRetention(replica, rows, groups, signals);
    children = new RunChildren(tasks, submits, questions, effects);
    wakeups = new RunWakeups(replica, waits, rows, effects, signals);
    waits.suspensions().onEffectsAbandoned(this::abandonCachedEffects);
    replica
        .backlog()
        .on(
            StoredJob.Kind.KIND_WITHDRAW_WAITS,
            (fleet, runId, cursor) -> {
              StoredRun.Builder run = rows.get(fleet, runId).toBuilder();
              withdrawWaits(fleet, run, cursor);
              rows.put(fleet, run.build());
            });
  }

  static boolean isFull(StoredRun.Builder run) {
    return run.getEffects() + run.getChildren() >= ENTRIES_MAX;
  }

  static RunResult.Builder full() {
    return RunResult.newBuilder()
        .setRefusal(Refusals.limit("effects, questions and groups of a run", ENTRIES_MAX));
  }

  /** Returns the id of an unfinished task's run, which begins now if it has none. */
  String ofTask(Fleet fleet, Task task) {
    if (!task.getRunId().isEmpty()) {
      return task.getRunId();
    }
    Task.Builder started = task.toBuilder().setRunId(begin(fleet, task));
    if (TaskPhase.isGranted(task)) {
      tasks.extend(fleet, started.build());
    } else {
      tasks.amend(
          FleetQueues.of(fleet).get(task.getQueue()),
          task,
          started.setRevision(replica.progress().position()).build());
    }
    return started.getRunId();
  }

  static long birth(TaskOrBuilder task) {
    // The position of derived work differs after a restore.
    return Hash64.mix(TaskMaker.origin(task))
        + (task.getOriginWallMillis() == 0 ? task.getSubmittedPosition() : 0);
  }

  static String id(String fleet, String subject, long birth) {
    return HexFormat.of().toHexDigits(Hash64.of(fleet + ' ' + subject, birth));
  }

  String begin(Fleet fleet, TaskOrBuilder task) {
    return begin(
        fleet,
        task.getId(),
        birth(task),
        TaskMaker.origin(task),
        replica.progress().recordsHistory() && TaskContent.PAYLOAD.bytes(fleet, task) == 0);
  }

  /**
   * Gives its id, which outside systems see: that of a task is the same after a restore.
   *
   * @param birth tells the subject from others that had its name
   */
  String begin(Fleet fleet, String subject, long birth, long origin, boolean emptyInput) {
    String id = id(fleet.name(), subject, birth);
    while (rows.get(fleet, id) != null) {
      id += "x";
    }
    Progress now = replica.progress();
    rows.put(
        fleet,
        StoredRun.newBuilder()
            .setId(id)
            .setSubject(subject)
            .setEmptyInput(emptyInput)
            .setOriginWallMillis(now.origin(origin))
            .setOrder(now.nextOrder())
            .setDueWallMillis(now.wallMillis() + LOOK_MILLIS)
            .build());
    return id;
  }

  @Override
  public void taskEnded(Fleet fleet, Task task) {
    afterwards(
        fleet,
        task.getRunId(),
        run -> {
          parts.close(run, task);
          if (replica.progress().recordsHistory()) {
            run.clearAwaited().setEndedWallMillis(replica.progress().wallMillis());
            if (task.getState() == TaskState.TASK_STATE_CANCELLED || !TaskPhase.isFinished(task)) {
              run.setCancelledTask(
                  Task.newBuilder()
                      .setId(task.getId())
                      .setQueue(task.getQueue())
                      .setOriginWallMillis(replica.progress().origin(TaskMaker.origin(task)))
                      .setFairnessKey(task.getFairnessKey())
                      .setTraceparent(task.getTraceparent())
                      .setTracestate(task.getTracestate()));
              if (replica.progress().hasSafeguards()) {
                Task.Builder kept =
                    run.getCancelledTaskBuilder().addAllLabels(task.getLabelsList());
                kept.addAllCopiedFrom(task.getCopiedFromList());
                Lineages.in(fleet).of(task).ifPresent(kept::setLineage);
              }
              continueCancellation(fleet, run);
              return;
            }
          }
          if (TaskPhase.isDeadLetter(task)) {
            if (replica.progress().hasSafeguards()) {
              effects.abandonIntents(fleet, run.getId());
            }
            rows.put(fleet, run.build());
          } else {
            end(fleet, run);
          }
        });
    if (!task.getParentRunId().isEmpty()) {
      boolean inDoubt = ChildDoubt.of(replica, fleet, effects, task);
      wakeups.settleAfterwards(
          fleet,
          task.getParentRunId(),
          task.getParentKey(),
          task.getId(),
          entry -> Entries.withOutcome(entry, GroupStore.outcome(task)).setInDoubt(inDoubt));
    }
  }

  private void continueCancellation(Fleet fleet, StoredRun.Builder run) {
    if (children.taskCancelled(fleet, run, replica.work())) {
      end(fleet, run.clearCancelledTask());
    } else {
      rows.put(fleet, run.setDueWallMillis(replica.progress().wallMillis()).build());
    }
  }

  public void questionEnded(Fleet fleet, Question question) {
    if (!question.getRunId().isEmpty()) {
      // The run's entry gets a copy of the question.
      replica.work().add(question.getSerializedSize());
      wakeups.settleAfterwards(
          fleet,
          question.getRunId(),
          QuestionStore.keyInRun(question),
          question.getId(),
          entry -> Entries.withQuestion(entry, question));
    }
  }

  /**
   * Its intents give up their reservations, for which the task or its children may be waiting.
   * Otherwise the effects of a cached handler stay in progress.
   */
  @Override
  public void grantEnded(Fleet fleet, Task task) {
    if (task.getWaitsFor().isEmpty()
        || task.getWaitsFor().startsWith(WaitKeys.BUDGET)
        || effects.holdsCap(fleet, task)
        || waits
            .suspensions()
            .find(fleet, task.getId())
            .filter(StoredSuspension::getCached)
            .isEmpty()) {
      attemptEnded(fleet, task.getRunId(), task.getWaitsFor());
    }
  }

  @Override
  public boolean mayBeUnseen(Fleet fleet, Task granted, Agent agent) {
    return waits
        .suspensions()
        .find(fleet, granted.getId())
        .filter(
            terms ->
                terms.getPromptFence() == granted.getFence()
                    && terms.getPromptLeaseTick() == agent.getLeaseUntilTick()
                    && terms.getPromptEntries() == rows.get(fleet, granted.getRunId()).getEffects())
        .isPresent();
  }

  /** The intents of a current grant stay in progress. */
  private void abandonCachedEffects(Fleet fleet, String taskId) {
    Task task = tasks.read(fleet, taskId);
    String runId = task.getRunId();
    long end = TaskPhase.isGranted(task) ? task.getFence() : replica.progress().position();
    replica.afterwards(() -> effects.abandonIntents(fleet, runId, end, false));
  }

  /** Abandons a message's intents: it may be dead, or wait for an agent that never comes back. */
  public void deliveryEnded(Fleet fleet, InboxMessage message) {
    if (replica.progress().featureLevel() >= FeatureLevel.APART) {
      attemptEnded(fleet, message.getRunId(), message.getWaitsFor());
    }
  }

  private void attemptEnded(Fleet fleet, String runId, String waitsFor) {
    afterwards(
        fleet,
        runId,
        run -> {
          effects.abandonIntents(fleet, runId, replica.progress().position(), waitsFor.isEmpty());
          wakeups.attemptEnded(fleet, run);
        });
  }

  public void acked(Fleet fleet, InboxMessage message) {
    afterwards(fleet, message.getRunId(), run -> end(fleet, run));
  }

  /** Unless it has ended by then: the same sweep may have looked at it. */
  void afterwards(Fleet fleet, String runId, Consumer<StoredRun.Builder> change) {
    if (!runId.isEmpty()) {
      replica.work().add(fleet.table(FleetTable.RUNS).rowBytes(runId));
      replica.afterwards(
          () ->
              Optional.ofNullable(rows.get(fleet, runId))
                  .filter(run -> run.getEndedOrder() == 0)
                  .map(StoredRun::toBuilder)
                  .ifPresent(change));
    }
  }

  /** Below feature level 12, a run moves to a new task, and every failure has its tries again. */
  @Override
  public void redriven(Fleet fleet, Task task) {
    if (!task.getRunId().isEmpty()) {
      rows.put(
          fleet,
          rows.get(fleet, task.getRunId()).toBuilder()
              .setSubject(task.getId())
              .clearEndedWallMillis()
              .build());
      effects.forgive(fleet, task.getRunId());
    }
    afterwards(fleet, task.getParentRunId(), parent -> children.redriven(fleet, parent, task));
  }

  void end(Fleet fleet, StoredRun.Builder run) {
    if (Waits.isMessage(run.getSubject()) && !fleet.inbox().contains(run.getSubject())) {
      waits.forget(fleet, run.getSubject());
      waits.suspensions().remove(fleet, run.getSubject());
    }
    effects.abandonIntents(fleet, run.getId());
    withdrawWaits(fleet, run.clearAwaited(), "");
    retention.ended(fleet, run);
  }

  /** Ends the entries, questions and groups that a finished run has left open. */
  private void withdrawWaits(Fleet fleet, StoredRun.Builder run, String fromQuestion) {
    String next = fromQuestion;
    children.runEnded(fleet, run, replica.work());
    if (!replica.work().isExhausted()) {
      next = questions.withdrawAll(fleet, run.getId(), fromQuestion);
      groups.withdraw(fleet, run.getId());
    }
    if (replica.work().isExhausted()) {
      replica.backlog().add(fleet, StoredJob.Kind.KIND_WITHDRAW_WAITS, run.getId(), next);
    }
  }

  @Override
  public void taskDeleted(Fleet fleet, Task task) {
    retention.taskDeleted(fleet, task);
  }

  void due(Fleet fleet, StoredRun run) {
    if (run.getErased()) {
      rows.put(fleet, run.toBuilder().clearDueWallMillis().build());
    } else if (run.getEndedOrder() != 0) {
      retention.forget(fleet, run);
    } else if (run.hasCancelledTask()) {
      continueCancellation(fleet, run.toBuilder());
    } else if (replica.progress().restoreTerms().getPaused() && run.getAwaitedCount() > 0) {
      // The signal that once came before this timer may be about to be sent again.
      rows.put(
          fleet,
          run.toBuilder()
              .setDueWallMillis(replica.progress().wallMillis() + Progress.PAUSED_LOOK_MILLIS)
              .build());
    } else if (isNeeded(fleet, run)) {
      rows.put(
          fleet,
          run.toBuilder().setDueWallMillis(replica.progress().wallMillis() + LOOK_MILLIS).build());
      // Questions and children that end in this sweep take part in the run's race.
      if (run.getAwaitedCount() > 0) {
        wakeups.resumeAfterwards(fleet, run.getId());
      }
    } else if (replica.progress().recordsHistory()
        && RunRetention.hasTask(fleet, run)
        && fleet.tasks().get(run.getSubject()).getState() == TaskState.TASK_STATE_CANCELLED) {
      // This sweep has just ended the task, and taskEnded has yet to submit its cleanups.
      rows.put(fleet, run.toBuilder().setDueWallMillis(retention.nextDeletion()).build());
    } else {
      end(fleet, run.toBuilder());
    }
  }

  private static boolean isNeeded(Fleet fleet, StoredRun run) {
    if (Waits.isMessage(run.getSubject())) {
      InboxMessage message = fleet.inbox().get(run.getSubject());
      return message != null && message.getRunId().equals(run.getId());
    }
    Task task = fleet.tasks().get(run.getSubject());
    return task != null
        && task.getRunId().equals(run.getId())
        && (!TaskPhase.isFinished(task) || TaskPhase.isDeadLetter(task));
  }

  void rebuild(Fleet fleet) {
    rows.rebuild(fleet);
    retention.rebuild(fleet);
  }
}
