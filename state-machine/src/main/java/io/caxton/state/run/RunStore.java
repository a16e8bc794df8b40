package io.caxton.state.run;

import io.caxton.state.budget.BudgetStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.group.GroupStore;
import io.caxton.state.hash.Hash64;
import io.caxton.state.index.RowKeys;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.SubmitTasks;
import io.caxton.state.wait.Waits;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Question;
import io.caxton.v1.RunResult;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredRunOrBuilder;
import io.caxton.v1.Task;
import io.caxton.v1.TaskOrBuilder;
import io.caxton.v1.TaskState;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** How runs begin, end with their task or message, and are forgotten. */
public final class RunStore implements TaskFollower {
  static final int ENTRIES_MAX = 10_000;
  private static final long RETENTION_MILLIS = 3_600_000;
  private static final long ENDED_BYTES_MAX = 32 << 20;
  private static final long ROW_BYTES = 700;

  /** Dead letters and messages may go without a word: so often a run looks for its subject. */
  static final long LOOK_MILLIS = 86_400_000;

  /** Runs that lose their tasks within this interval are deleted by the same sweep. */
  private static final long DELETE_INTERVAL_MILLIS = 1_000;

  private record Ended(Fleet fleet, StoredRun row) {}

  private final Replica replica;
  private final Waits waits;
  private final QuestionStore questions;
  private final GroupStore groups;
  final IndexedRows<StoredRun> rows;
  final EffectStore effects;
  final RunParts parts;
  final SignalStore signals;
  final RunChildren children;
  final RunWakeups wakeups;

  // Only below FeatureLevel.TABLES, where finished runs share ENDED_BYTES_MAX of the heap.
  private final NavigableMap<Long, Ended> ended = new TreeMap<>();
  private long endedBytes;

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
    this.questions = questions;
    this.groups = groups;
    rows = new IndexedRows<>(replica, FleetTable.RUNS, StoredRun::getId);
    effects = new EffectStore(replica, budgets);
    parts = new RunParts(replica.bodies());
    signals = new SignalStore(replica);
    children = new RunChildren(tasks, submits, questions, effects);
    wakeups = new RunWakeups(replica, waits, rows, effects, signals);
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

  String begin(Fleet fleet, TaskOrBuilder task) {
    return begin(
        fleet,
        task.getId(),
        Hash64.mix(task.getSubmittedWallMillis()) + task.getSubmittedPosition(),
        replica.progress().recordsHistory() && TaskContent.PAYLOAD.bytes(fleet, task) == 0);
  }

  /**
   * Gives its id, which outside systems see: that of a task is the same after a restore.
   *
   * @param birth tells the subject from others that had its name
   */
  String begin(Fleet fleet, String subject, long birth, boolean emptyInput) {
    String id = HexFormat.of().toHexDigits(Hash64.of(fleet.name() + ' ' + subject, birth));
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
                      .setFairnessKey(task.getFairnessKey())
                      .setTraceparent(task.getTraceparent())
                      .setTracestate(task.getTracestate()));
              continueCancellation(fleet, run);
              return;
            }
          }
          if (TaskPhase.isDeadLetter(task)) {
            rows.put(fleet, run.build());
          } else {
            end(fleet, run);
          }
        });
    if (!task.getParentRunId().isEmpty()) {
      wakeups.settleAfterwards(
          fleet,
          task.getParentRunId(),
          task.getParentKey(),
          task.getId(),
          entry -> Entries.withOutcome(entry, GroupStore.outcome(task)));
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

  /** Its intents give up their reservations: the task may sleep until they do. */
  @Override
  public void grantEnded(Fleet fleet, Task task) {
    attemptEnded(fleet, task.getRunId());
  }

  /** The same for a message: it may be dead, or wait for an agent that never comes back. */
  public void deliveryEnded(Fleet fleet, InboxMessage message) {
    if (replica.progress().featureLevel() >= FeatureLevel.APART) {
      attemptEnded(fleet, message.getRunId());
    }
  }

  private void attemptEnded(Fleet fleet, String runId) {
    afterwards(
        fleet,
        runId,
        run -> {
          effects.abandonIntents(fleet, runId);
          wakeups.attemptEnded(fleet, run);
        });
  }

  public void acked(Fleet fleet, InboxMessage message) {
    afterwards(fleet, message.getRunId(), run -> end(fleet, run));
  }

  /** Unless it has ended by then: the same sweep may have looked at it. */
  private void afterwards(Fleet fleet, String runId, Consumer<StoredRun.Builder> change) {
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

  /** What was done stays done; what failed has all its tries again. */
  @Override
  public void redriven(Fleet fleet, Task task) {
    if (!task.getRunId().isEmpty()) {
      rows.put(
          fleet,
          rows.get(fleet, task.getRunId()).toBuilder()
              .setSubject(task.getId())
              .clearEndedWallMillis()
              .build());
      forgive(fleet, task.getRunId());
    }
    afterwards(fleet, task.getParentRunId(), parent -> children.redriven(fleet, parent, task));
  }

  /** The same for a message that was put aside. */
  public void redelivered(Fleet fleet, InboxMessage message) {
    afterwards(fleet, message.getRunId(), run -> forgive(fleet, run.getId()));
  }

  private void forgive(Fleet fleet, String runId) {
    Progress now = replica.progress();
    if (now.hasSafeguards()) {
      rows.put(
          fleet, rows.get(fleet, runId).toBuilder().setRedrivenPosition(now.position()).build());
    } else {
      effects.forgive(fleet, runId);
    }
  }

  private void end(Fleet fleet, StoredRun.Builder run) {
    Progress now = replica.progress();
    if (Waits.isMessage(run.getSubject()) && !fleet.inbox().contains(run.getSubject())) {
      waits.forget(fleet, run.getSubject());
    }
    effects.abandonIntents(fleet, run.getId());
    withdrawWaits(fleet, run.clearAwaited(), "");
    run.setEndedOrder(now.nextOrder()).setDueWallMillis(now.wallMillis() + RETENTION_MILLIS);
    if (isOnDisk()) {
      if (!Waits.isMessage(run.getSubject())) {
        run.setDueWallMillis(hasTask(fleet, run) ? 0 : nextDeletion());
      }
      rows.put(fleet, run.build());
      return;
    }
    keep(fleet, rows.put(fleet, run.build()));
    while (endedBytes > ENDED_BYTES_MAX) {
      Ended oldest = ended.firstEntry().getValue();
      forget(oldest.fleet(), oldest.row());
    }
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

  /** A sweep deletes the history, because one command may remove many tasks with long runs. */
  @Override
  public void taskDeleted(Fleet fleet, Task task) {
    String runId = task.getRunId();
    if (isOnDisk() && !runId.isEmpty()) {
      replica.afterwards(
          () -> {
            StoredRun run = rows.get(fleet, runId);
            // A redrive passes the run on to another task.
            if (run != null && !hasTask(fleet, run)) {
              rows.put(fleet, run.toBuilder().setDueWallMillis(nextDeletion()).build());
            }
          });
    }
  }

  private boolean isOnDisk() {
    return replica.progress().featureLevel() >= FeatureLevel.TABLES;
  }

  private long nextDeletion() {
    return (replica.progress().wallMillis() / DELETE_INTERVAL_MILLIS + 1) * DELETE_INTERVAL_MILLIS;
  }

  private static boolean hasTask(Fleet fleet, StoredRunOrBuilder run) {
    Task task = fleet.tasks().get(run.getSubject());
    return task != null && task.getRunId().equals(run.getId());
  }

  private static long bytes(StoredRun run) {
    return run.getBytes() + ROW_BYTES * (1 + run.getEffects());
  }

  private void keep(Fleet fleet, StoredRun run) {
    ended.put(run.getEndedOrder(), new Ended(fleet, run));
    endedBytes += bytes(run);
  }

  private void forget(Fleet fleet, StoredRun run) {
    if (replica.backlog().has(fleet, StoredJob.Kind.KIND_WITHDRAW_WAITS, run.getId())
        || replica.backlog().has(fleet, StoredJob.Kind.KIND_ABANDON_INTENTS, run.getId())) {
      rows.put(fleet, run.toBuilder().setDueWallMillis(nextDeletion()).build());
      return;
    }
    if (run.getChildren() > 0) {
      groups.deleteAll(fleet, run.getId());
      if (replica.work().isExhausted()) {
        return; // The run is still due, so the next sweep continues.
      }
    }
    if (ended.remove(run.getEndedOrder()) != null) {
      endedBytes -= bytes(run);
    }
    for (int i = 0; i < run.getEffects(); i++) {
      fleet.table(FleetTable.EFFECTS).remove(EffectStore.id(run.getId(), i));
      replica.work().count(0);
    }

    replica
        .bodies()
        .release(run.getOrder(), run.getParts() + 1, run.getParts(), run.getPartsBytes());
    signals.deleteAll(fleet, run);
    rows.remove(fleet, run);
  }

  void due(Fleet fleet, StoredRun run) {
    if (run.getEndedOrder() != 0) {
      forget(fleet, run);
    } else if (run.hasCancelledTask()) {
      continueCancellation(fleet, run.toBuilder());
    } else if (isNeeded(fleet, run)) {
      rows.put(
          fleet,
          run.toBuilder().setDueWallMillis(replica.progress().wallMillis() + LOOK_MILLIS).build());
      // Questions and children that end in this sweep take part in the run's race.
      if (run.getAwaitedCount() > 0) {
        wakeups.resumeAfterwards(fleet, run.getId());
      }
    } else if (replica.progress().recordsHistory()
        && hasTask(fleet, run)
        && fleet.tasks().get(run.getSubject()).getState() == TaskState.TASK_STATE_CANCELLED) {
      // This sweep has just ended the task, and taskEnded has yet to submit its cleanups.
      rows.put(fleet, run.toBuilder().setDueWallMillis(nextDeletion()).build());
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
    if (!isOnDisk()) {
      rows.scan(fleet, RowKeys.byAge())
          .filter(run -> run.getEndedOrder() != 0)
          .forEach(run -> keep(fleet, run));
    }
  }
}
