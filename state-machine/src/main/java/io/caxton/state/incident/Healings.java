package io.caxton.state.incident;

import io.caxton.state.replica.Progress;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import java.util.Optional;

/** Keeps the row of a healing, batch by batch: whoever leads meanwhile, there is one. */
public final class Healings {
  private final Progress progress;
  private final IncidentStore incidents;

  public Healings(Progress progress) {
    this.progress = progress;
    incidents = new IncidentStore(progress);
  }

  /**
   * @param batch the times of the healing so far, and the counts of one batch
   */
  public void add(Incident batch) {
    Optional<Incident> open =
        progress.incidents().getIncidentsList().stream()
            .filter(row -> row.getOpen() && row.getKind() == batch.getKind())
            .filter(
                row ->
                    row.getKind() == IncidentKind.INCIDENT_KIND_MERGED
                        || row.getSubject().equals(batch.getSubject()))
            .findFirst();
    if (open.isPresent()) {
      Incident row = open.get();
      incidents.put(
          batch.toBuilder()
              .setSubject(row.getSubject())
              .setBeganWallMillis(row.getBeganWallMillis())
              .setUpdates(row.getUpdates() + batch.getUpdates())
              .setSteps(row.getSteps() + batch.getSteps())
              .setConflicts(row.getConflicts() + batch.getConflicts())
              .build());
    } else if (batch.getUpdates() + batch.getSteps() + batch.getConflicts() > 0) {
      // Open rows never go, and an agent may not come back to end its own.
      boolean room =
          progress.incidents().getIncidentsList().stream().filter(Incident::getOpen).count()
              < IncidentStore.KEPT_MAX;
      incidents.put(
          batch.toBuilder()
              .setBeganWallMillis(unused(batch))
              .setOpen(
                  batch.getOpen() && (room || batch.getKind() == IncidentKind.INCIDENT_KIND_MERGED))
              .build());
    }
  }

  /** Subject and beginning name a row, and more may come of a split whose row has ended. */
  private long unused(Incident batch) {
    long began = batch.getBeganWallMillis();
    for (Incident row : progress.incidents().getIncidentsList()) {
      if (row.getKind() == batch.getKind() && row.getSubject().equals(batch.getSubject())) {
        began = Math.max(began, row.getBeganWallMillis() + 1);
      }
    }
    return began;
  }
}
