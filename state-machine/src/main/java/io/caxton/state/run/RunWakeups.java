package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.state.wait.Waits;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Records the outcomes that runs wait for, and wakes the runs. */
final class RunWakeups {
  /**
   * The pace at which an upgrade wakes suspended runs, so that replays do not crowd out new work.
   */
  private static final int UPGRADE_WOKEN_MAX = 100;

  private static final long UPGRADE_INTERVAL_MILLIS = 200;

  private final Replica replica;
  private final Waits waits;
  private final IndexedRows<StoredRun> rows;
  private final EffectStore effects;
  private final SignalStore signals;
  private final Set<String> resuming = new HashSet<>();

  RunWakeups(
      Replica replica,
      Waits waits,
      IndexedRows<StoredRun> rows,
      EffectStore effects,
      SignalStore signals) {
    this.replica = replica;
    this.waits = waits;
    this.rows = rows;
    this.effects = effects;
    this.signals = signals;
    replica
        .backlog()
        .on(
            StoredJob.Kind.KIND_RESUME_RUN,
            (fleet, runId, cursor) -> resume(fleet, runId, Integer.parseInt(cursor)));
    replica.backlog().on(StoredJob.Kind.KIND_WAKE_SUSPENDED_RUNS, this::wakeSuspended);
  }

  WaitEvaluation evaluation(Fleet fleet, StoredRun.Builder run) {
    return new WaitEvaluation(replica, effects, signals, fleet, run);
  }

  void settleAfterwards(
      Fleet fleet,
      String runId,
      String key,
      String childId,
      UnaryOperator<RecordedEffect.Builder> outcome) {
    // Counted in advance, because this consequence cannot be left to a sweep.
    replica.work().add(fleet.table(FleetTable.RUNS).rowBytes(runId));
    replica.afterwards(
        () -> {
          RecordedEffect entry = effects.find(fleet, runId, key);
          if (entry == null || !Entries.isWaiting(entry) || !entry.getChildId().equals(childId)) {
            return;
          }
          RecordedEffect.Builder ended = outcome.apply(entry.toBuilder());
          // A question from RunItem.ask may share its key and id with a child.
          if (ended.hasQuestion() == entry.hasQuestion()) {
            StoredRun.Builder run = rows.get(fleet, runId).toBuilder();
            effects.put(fleet, run, ended);
            if (run.getAwaitsMore() && run.getAwaitedCount() > 0 && run.getAwaitedToken() == 0) {
              // The entry now counts as one of the awaited keys.
              run.setAwaited(0, key);
            }
            resume(fleet, run, 0);
          }
        });
  }

  /** Evaluates the run's waits once, at the end of the command. */
  void resumeAfterwards(Fleet fleet, String runId) {
    if (resuming.add(runId)) {
      replica.afterwards(
          () -> {
            resuming.remove(runId);
            resume(fleet, runId, 0);
          });
    }
  }

  private void resume(Fleet fleet, String runId, int fromKey) {
    StoredRun run = rows.get(fleet, runId);
    if (run != null) {
      resume(fleet, run.toBuilder(), fromKey);
    }
  }

  /**
   * Wakes the run if an entry that it waits for can be settled, and stores it with its next timer.
   */
  private void resume(Fleet fleet, StoredRun.Builder run, int fromKey) {
    if (evaluate(fleet, run, fromKey)) {
      waits.wakeSubject(fleet, run.getSubject());
    }
    rows.put(fleet, run.build());
  }

  /**
   * Returns whether an awaited entry is settled, which ends the wait. Otherwise sets the run's
   * timer.
   */
  boolean evaluate(Fleet fleet, StoredRun.Builder run, int fromKey) {
    WaitEvaluation evaluation = evaluation(fleet, run);
    long next = replica.progress().wallMillis() + RunStore.LOOK_MILLIS;
    long earlierKeysDue = fromKey == 0 ? next : run.getDueWallMillis();
    boolean inOrder =
        replica.progress().hasSafeguards()
            && run.getAwaitedToken() == 0
            && run.getAwaitedCount() > 1
            && fromKey == 0
            && !replica.work().isExhausted();
    if (inOrder && evaluation.settleEarliest(run.getAwaitedList())) {
      run.clearAwaited().setDueWallMillis(next);
      return true;
    }
    for (int i = fromKey; i < run.getAwaitedCount(); i++) {
      // A job that began at the first key would compare all keys again, and never get further.
      if (replica.work().isExhausted() && !(inOrder && i == 0)) {
        replica
            .backlog()
            .add(fleet, StoredJob.Kind.KIND_RESUME_RUN, run.getId(), Integer.toString(i));
        break;
      }
      if (evaluation.settle(run.getAwaited(i))) {
        run.clearAwaited().setDueWallMillis(next);
        return true;
      }
      run.setDueWallMillis(Math.min(earlierKeysDue, evaluation.nextWallMillis()));
    }
    return false;
  }

  /** An attempt that ended without a suspension awaits nothing, so it must consume no signal. */
  void attemptEnded(Fleet fleet, StoredRun.Builder run) {
    if (replica.progress().hasSafeguards()
        && run.getAwaitedCount() > 0
        && !waits.isWaiting(fleet, run.getSubject())) {
      rows.put(fleet, run.clearAwaited().clearAwaitedToken().build());
    }
  }

  /**
   * A replay skips a finished step or effect, so nothing would read or give back a signal that a
   * wait inside it consumed later.
   */
  void callReported(Fleet fleet, StoredRun.Builder run, String key) {
    String prefix = key + '/';
    if (!replica.progress().hasSafeguards()
        || run.getAwaitedList().stream().noneMatch(each -> each.startsWith(prefix))) {
      return;
    }
    RecordedEffect call = effects.find(fleet, run.getId(), key);
    if (call == null || !Entries.isSettled(call)) {
      return;
    }
    List<String> kept =
        run.getAwaitedList().stream()
            .filter(each -> !each.startsWith(prefix) || !receivesIn(fleet, run.getId(), key, each))
            .toList();
    run.clearAwaited().addAllAwaited(kept);
  }

  /** The origin tells a nested wait from one in a scope that has the same name as the call. */
  private boolean receivesIn(Fleet fleet, String runId, String callKey, String waitKey) {
    RecordedEffect wait = effects.find(fleet, runId, waitKey);
    return wait != null
        && (wait.getKind() == EntryKind.ENTRY_KIND_SIGNAL || Entries.isJoin(wait))
        && wait.getOrigin().getScopeLength() > callKey.codePointCount(0, callKey.length());
  }

  /**
   * Below feature level 12, an interrupted attempt could be taken for a suspension. The state does
   * not tell the two apart, so every suspended run replays once and suspends again if it must.
   */
  void wakeSuspended(Fleet fleet) {
    if (!fleet.table(FleetTable.WAITS).isEmpty()) {
      replica
          .backlog()
          .add(
              fleet,
              StoredJob.Kind.KIND_WAKE_SUSPENDED_RUNS,
              Long.toString(replica.progress().nextOrder()),
              "0");
    }
  }

  private void wakeSuspended(Fleet fleet, String endOrder, String fromOrder) {
    Iterator<StoredRun> runs =
        fleet
            .table(FleetTable.RUNS)
            .freeze()
            .scan(RowKeys.byAge().build(), byAge(fromOrder), byAge(endOrder), false)
            .iterator();
    int woken = 0;
    while (runs.hasNext()) {
      StoredRun run = runs.next();
      if (woken == UPGRADE_WOKEN_MAX || replica.work().isExhausted()) {
        replica
            .backlog()
            .add(
                fleet,
                StoredJob.Kind.KIND_WAKE_SUSPENDED_RUNS,
                endOrder,
                Long.toString(run.getOrder()),
                UPGRADE_INTERVAL_MILLIS);
        return;
      }
      replica.work().count(run.getSerializedSize());
      if (run.getAwaitedCount() > 0) {
        rows.put(fleet, run.toBuilder().clearAwaited().build());
        waits.wakeSubject(fleet, run.getSubject());
        woken++;
      }
    }
  }

  private static byte[] byAge(String order) {
    return RowKeys.byAge().number(Long.parseLong(order)).build();
  }
}
