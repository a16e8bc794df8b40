package io.caxton.server.metrics;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.view.State;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Counts the documents of each fleet. Every node reports the same replicated numbers. */
public final class DocumentMetrics implements MultiCollector {
  private final Supplier<State> newest;

  public DocumentMetrics(Supplier<State> newest) {
    this.newest = newest;
  }

  @Override
  public MetricSnapshots collect() {
    State state = newest.get();
    GaugeSnapshot.Builder documents =
        GaugeSnapshot.builder().name("caxton_documents").help("Number of stored documents");
    Set<String> fleets = new TreeSet<>(state.fleets());
    fleets.add(Fleets.nameOf(""));
    for (String fleet : fleets) {
      int count = state.fleet(fleet).table(FleetTable.DOCUMENTS).size();
      documents.dataPoint(new GaugeDataPointSnapshot(count, Labels.of("fleet", fleet), null));
    }
    return MetricSnapshots.of(documents.build());
  }
}
