package io.caxton.server.metrics;

import io.caxton.state.fleet.Fleets;
import io.caxton.state.quota.QuotaReads;
import io.caxton.state.view.State;
import io.caxton.v1.FleetUsage;
import io.caxton.v1.Quota;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The usage and limits of each fleet. */
public final class QuotaMetrics implements MultiCollector {
  private final Supplier<State> newest;

  public QuotaMetrics(Supplier<State> newest) {
    this.newest = newest;
  }

  @Override
  public MetricSnapshots collect() {
    State state = newest.get();
    GaugeSnapshot.Builder usage =
        GaugeSnapshot.builder()
            .name("caxton_quota_usage")
            .help("Stored bytes or waiting tasks of a fleet");
    GaugeSnapshot.Builder limit =
        GaugeSnapshot.builder()
            .name("caxton_quota_limit")
            .help("Limit of a fleet's quota; 0 means unlimited");
    Set<String> fleets = new TreeSet<>(state.fleets());
    fleets.add(Fleets.nameOf(""));
    for (String fleet : fleets) {
      FleetUsage used = QuotaReads.usage(state, fleet);
      Quota quota = used.getQuota();
      usage.dataPoint(point(fleet, "stored_bytes", used.getStoredBytes()));
      usage.dataPoint(point(fleet, "waiting_tasks", used.getWaitingTasks()));
      limit.dataPoint(point(fleet, "stored_bytes", quota.getStoredBytes()));
      limit.dataPoint(point(fleet, "waiting_tasks", quota.getWaitingTasks()));
      limit.dataPoint(point(fleet, "requests_per_second", quota.getRequestsPerSecond()));
    }
    return MetricSnapshots.of(usage.build(), limit.build());
  }

  private static GaugeDataPointSnapshot point(String fleet, String quota, long value) {
    return new GaugeDataPointSnapshot(
        (double) value, Labels.of("fleet", fleet, "quota", quota), null);
  }
}
