package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.hash.Hash64;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.IndexKey;
import io.caxton.state.wait.Waits;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;

/** Replaces a task's run with an empty one that has its signals and its output. */
public record RunContinuations(Replica replica, Waits waits, RunStore runs)
    implements TaskFollower {
  @Override
  public void continued(Fleet fleet, Task task, Task.Builder next, int seen) {
    StoredRun.Builder ended =
        runs
            .rows
            .get(fleet, task.getRunId().isEmpty() ? runs.begin(fleet, task) : task.getRunId())
            .toBuilder();
    // The id depends only on the earlier one, so it is the same after a restore.
    next.setRunId(
        runs.begin(
            fleet,
            task.getId(),
            Hash64.of(ended.getId(), 0),
            ended.getOriginWallMillis(),
            next.getPayload().isEmpty()));
    StoredRun empty = runs.rows.get(fleet, next.getRunId());
    StoredRun.Builder run = empty.toBuilder().addAllOwnedPrefixes(ended.getOwnedPrefixesList());
    // The two rows exchange their orders, which are part of their index keys.
    runs.rows.remove(fleet, empty);
    returnUnseenSignals(fleet, ended, seen);
    runs.signals.handOver(fleet, ended, run);
    runs.parts.handOver(ended, run);
    runs.rows.put(
        fleet, ended.clearAwaited().setEndedWallMillis(replica.progress().wallMillis()).build());
    runs.rows.put(fleet, run.build());
    waits.forget(fleet, task.getId());
    waits.suspensions().remove(fleet, task.getId());
    runs.afterwards(fleet, ended.getId(), old -> runs.end(fleet, old));
  }

  private void returnUnseenSignals(Fleet fleet, StoredRun.Builder run, int seen) {
    if (run.getSignals() == 0) {
      return;
    }
    byte[] prefix = HistoryKeys.outcomes(run.getId()).build();
    fleet
        .table(FleetTable.EFFECTS)
        .freeze()
        .scan(
            prefix,
            HistoryKeys.outcomes(run.getId()).number(seen + 1L).build(),
            IndexKey.after(prefix),
            false)
        .map(replica.work()::read)
        .filter(
            entry ->
                entry.getKind() == EntryKind.ENTRY_KIND_SIGNAL
                    && entry.getState() == EffectState.EFFECT_STATE_DONE
                    && !entry.getReused())
        .forEachOrdered(entry -> runs.signals.restore(fleet, run, entry));
  }
}
