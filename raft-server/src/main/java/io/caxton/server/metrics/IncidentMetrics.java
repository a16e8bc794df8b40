package io.caxton.server.metrics;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.caxton.state.view.State;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.IncidentLog;
import io.caxton.v1.IncidentPhases;
import io.caxton.v1.IncidentTotal;
import io.caxton.v1.StateHeader;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.EnumSet;
import java.util.Locale;
import java.util.function.Supplier;

/** The cluster's incidents, from the state: every node tells the same. */
public final class IncidentMetrics implements MultiCollector {
  private final Supplier<State> newest;

  public IncidentMetrics(Supplier<State> newest) {
    this.newest = newest;
  }

  @Override
  public MetricSnapshots collect() {
    StateHeader header = newest.get().header();
    IncidentLog log = header.getIncidentLog();
    CounterSnapshot.Builder ended =
        CounterSnapshot.builder()
            .name("caxton_incidents")
            .help("Incidents, such as the loss of a leader, node or agent, that have ended");
    CounterSnapshot.Builder missed =
        CounterSnapshot.builder()
            .name("caxton_incidents_missed")
            .help("Incidents that took longer than their recovery time objective");
    GaugeSnapshot.Builder phases =
        GaugeSnapshot.builder()
            .name("caxton_incident_phase_seconds")
            .help("Duration of each phase of the last finished incident of each kind");
    for (IncidentKind kind :
        EnumSet.complementOf(
            EnumSet.of(IncidentKind.INCIDENT_KIND_UNSPECIFIED, IncidentKind.UNRECOGNIZED))) {
      Labels labels =
          Labels.of(
              "kind", kind.name().substring("INCIDENT_KIND_".length()).toLowerCase(Locale.ROOT));
      IncidentTotal total =
          log.getTotalsList().stream()
              .filter(one -> one.getKind() == kind)
              .findFirst()
              .orElse(IncidentTotal.getDefaultInstance());
      ended.dataPoint(
          new CounterSnapshot.CounterDataPointSnapshot((double) total.getEnded(), labels, null, 0));
      missed.dataPoint(
          new CounterSnapshot.CounterDataPointSnapshot(
              (double) total.getMissed(), labels, null, 0));
      IncidentPhases last =
          log.getIncidentsList().reversed().stream()
              .filter(row -> row.getKind() == kind && !row.getOpen())
              .findFirst()
              .orElse(Incident.getDefaultInstance())
              .getPhases();
      for (FieldDescriptor phase : IncidentPhases.getDescriptor().getFields()) {
        phases.dataPoint(
            new GaugeDataPointSnapshot(
                (Long) last.getField(phase) / 1e3,
                labels.add("phase", phase.getName().replace("_millis", "")),
                null));
      }
    }
    GaugeSnapshot degraded =
        GaugeSnapshot.builder()
            .name("caxton_degraded")
            .help(
                "1 while low-criticality work is throttled because of overload or low disk "
                    + "space")
            .dataPoint(
                new GaugeDataPointSnapshot(header.hasDegradation() ? 1 : 0, Labels.EMPTY, null))
            .build();
    return MetricSnapshots.of(ended.build(), missed.build(), phases.build(), degraded);
  }
}
