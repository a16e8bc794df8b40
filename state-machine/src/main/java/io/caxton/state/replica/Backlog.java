package io.caxton.state.replica;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.v1.StoredJob;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Stores the consequences that exceed the {@link WorkLimit} of a command, for sweeps to finish. */
public final class Backlog {
  /** Other commands run first, so a job must check that its work is still needed. */
  public interface Job {
    void run(Fleet fleet, String subject, String cursor);
  }

  private final Progress progress;
  private final IndexedRows<StoredJob> rows;
  private final Map<StoredJob.Kind, Job> jobs = new EnumMap<>(StoredJob.Kind.class);

  Backlog(Replica replica) {
    progress = replica.progress();
    rows = new IndexedRows<>(replica, FleetTable.JOBS, row -> id(row.getKind(), row.getSubject()));
  }

  private static String id(StoredJob.Kind kind, String subject) {
    return kind.getNumber() + " " + subject;
  }

  public void on(StoredJob.Kind kind, Job job) {
    jobs.put(kind, job);
  }

  public boolean has(Fleet fleet, StoredJob.Kind kind, String subject) {
    return fleet.table(FleetTable.JOBS).contains(id(kind, subject));
  }

  public void add(Fleet fleet, StoredJob.Kind kind, String subject, String cursor) {
    add(fleet, kind, subject, cursor, 0);
  }

  /** A job that is already stored takes the new cursor and keeps its place. */
  public void add(
      Fleet fleet, StoredJob.Kind kind, String subject, String cursor, long delayMillis) {
    StoredJob stored = rows.get(fleet, id(kind, subject));
    StoredJob.Builder job =
        stored != null
            ? stored.toBuilder()
            : StoredJob.newBuilder()
                .setKind(kind)
                .setSubject(subject)
                .setDueWallMillis(progress.wallMillis() + delayMillis)
                .setOrder(progress.nextOrder());
    rows.put(fleet, job.setCursor(cursor).build());
  }

  /** Stores a job that no sweep runs. */
  public void hold(Fleet fleet, StoredJob job) {
    rows.put(fleet, job);
  }

  public void remove(Fleet fleet, StoredJob.Kind kind, String subject) {
    Optional.ofNullable(rows.get(fleet, id(kind, subject)))
        .ifPresent(job -> rows.remove(fleet, job));
  }

  public boolean sweepFirst() {
    return rows.sweepFirst(
        (fleet, row) -> {
          rows.remove(fleet, row);
          jobs.get(row.getKind()).run(fleet, row.getSubject(), row.getCursor());
        });
  }

  public void rebuild(Fleet fleet) {
    rows.rebuild(fleet);
  }
}
