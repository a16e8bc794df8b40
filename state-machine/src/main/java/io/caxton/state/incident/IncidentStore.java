package io.caxton.state.incident;

import io.caxton.state.replica.Progress;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.IncidentLog;
import io.caxton.v1.IncidentPhases;
import io.caxton.v1.IncidentTotal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rows of incidents. They are few and rarely change, so they stand in the state's header. */
final class IncidentStore {
  /** Of each kind, so that frequent ones do not push out the rare. */
  static final int KEPT_MAX = 50;

  private final Progress progress;

  IncidentStore(Progress progress) {
    this.progress = progress;
  }

  /** Adds the row, or changes the open one of its name. One that has ended stays as it is. */
  Incident put(Incident told) {
    List<Incident> rows = new ArrayList<>(progress.incidents().getIncidentsList());
    Optional<Incident> before = rows.stream().filter(row -> isSame(row, told)).findFirst();
    if (before.isPresent() && !before.get().getOpen()) {
      return before.get();
    }
    long took = sum(told.getPhases());
    Incident row =
        told.toBuilder()
            .setId(
                before.map(Incident::getId).orElse(rows.isEmpty() ? 1 : rows.getLast().getId() + 1))
            .setDrill(before.orElse(told).getDrill())
            .setTookMillis(took)
            .setMissed(took > told.getObjectiveMillis())
            .build();
    before.ifPresentOrElse(open -> rows.set(rows.indexOf(open), row), () -> rows.add(row));
    List<Incident> ended =
        rows.stream().filter(one -> one.getKind() == row.getKind() && !one.getOpen()).toList();
    if (ended.size() > KEPT_MAX) {
      rows.remove(ended.getFirst());
    }
    IncidentLog.Builder log =
        progress.incidents().toBuilder().clearIncidents().addAllIncidents(rows);
    if (!row.getOpen()) {
      count(log, row);
    }
    if (row.getKind() == IncidentKind.INCIDENT_KIND_RESTORED) {
      log.setGeneration(progress.generation());
    }
    progress.incidents(log.build());
    return row;
  }

  /** A node that is lost may turn out to be healed. */
  private static boolean isSame(Incident row, Incident told) {
    return row.getBeganWallMillis() == told.getBeganWallMillis()
        && row.getSubject().equals(told.getSubject())
        && (row.getKind() == told.getKind()
            || (row.getOpen() && told.getKind() == IncidentKind.INCIDENT_KIND_HEALED));
  }

  private static long sum(IncidentPhases phases) {
    return phases.getDiscoveryMillis()
        + phases.getElectionMillis()
        + phases.getReconciliationMillis()
        + phases.getRedistributionMillis()
        + phases.getResumptionMillis();
  }

  private static void count(IncidentLog.Builder log, Incident row) {
    IncidentTotal.Builder total =
        log.getTotalsBuilderList().stream()
            .filter(one -> one.getKind() == row.getKind())
            .findFirst()
            .orElseGet(() -> log.addTotalsBuilder().setKind(row.getKind()));
    total.setEnded(total.getEnded() + 1).setMissed(total.getMissed() + (row.getMissed() ? 1 : 0));
  }

  /** Gives the rows that it found. */
  List<Incident> mark(List<Long> ids, String drill) {
    IncidentLog.Builder log = progress.incidents().toBuilder();
    List<Incident> marked = new ArrayList<>();
    for (Incident.Builder row : log.getIncidentsBuilderList()) {
      if (ids.contains(row.getId())) {
        marked.add(row.setDrill(drill).build());
      }
    }
    progress.incidents(log.build());
    return marked;
  }

  void endAll(String remark) {
    for (Incident row : progress.incidents().getIncidentsList()) {
      if (row.getOpen()) {
        put(row.toBuilder().setOpen(false).setRemark(remark).build());
      }
    }
  }
}
