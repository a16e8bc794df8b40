package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.group.GroupStore;
import io.caxton.state.index.RowKeys;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.wait.Waits;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredRunOrBuilder;
import io.caxton.v1.Task;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Keeps finished runs, and deletes them with their histories. */
final class RunRetention {
  private static final long RETENTION_MILLIS = 3_600_000;
  private static final long ENDED_BYTES_MAX = 32 << 20;
  private static final long ROW_BYTES = 700;

  /** Runs that lose their tasks within this interval are deleted by the same sweep. */
  private static final long DELETE_INTERVAL_MILLIS = 1_000;

  private record Ended(Fleet fleet, StoredRun row) {}

  private final Replica replica;
  private final IndexedRows<StoredRun> rows;
  private final GroupStore groups;
  private final SignalStore signals;

  // Only below FeatureLevel.TABLES, where finished runs share ENDED_BYTES_MAX of the heap.
  private final NavigableMap<Long, Ended> ended = new TreeMap<>();
  private long endedBytes;

  RunRetention(
      Replica replica, IndexedRows<StoredRun> rows, GroupStore groups, SignalStore signals) {
    this.replica = replica;
    this.rows = rows;
    this.groups = groups;
    this.signals = signals;
  }

  void ended(Fleet fleet, StoredRun.Builder run) {
    Progress now = replica.progress();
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

  /** A sweep deletes the history, because one command may remove many tasks with long runs. */
  void taskDeleted(Fleet fleet, Task task) {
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

  long nextDeletion() {
    return (replica.progress().wallMillis() / DELETE_INTERVAL_MILLIS + 1) * DELETE_INTERVAL_MILLIS;
  }

  static boolean hasTask(Fleet fleet, StoredRunOrBuilder run) {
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

  void forget(Fleet fleet, StoredRun run) {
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
        .release(
            run.getOrder(),
            run.getParts() + 1,
            run.getParts() - run.getDeletedParts(),
            run.getPartsBytes());
    signals.deleteAll(fleet, run);
    rows.remove(fleet, run);
  }

  void rebuild(Fleet fleet) {
    if (!isOnDisk()) {
      rows.scan(fleet, RowKeys.byAge())
          .filter(run -> run.getEndedOrder() != 0)
          .forEach(run -> keep(fleet, run));
    }
  }
}
