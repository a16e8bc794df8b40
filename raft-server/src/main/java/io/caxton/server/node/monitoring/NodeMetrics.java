package io.caxton.server.node.monitoring;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.jvm.GarbageCollectorMetricSet;
import com.codahale.metrics.jvm.MemoryUsageGaugeSet;
import io.caxton.server.apart.Apart;
import io.caxton.server.backup.LastBackup;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.Snapshots;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.engine.TakenDigests;
import io.caxton.server.grpc.Api;
import io.caxton.server.grpc.call.RefusedCalls;
import io.caxton.server.metrics.AgentMetrics;
import io.caxton.server.metrics.IncidentMetrics;
import io.caxton.server.metrics.QueueMetrics;
import io.caxton.server.node.background.Housekeeping;
import io.caxton.server.node.background.LeaderWork;
import io.caxton.server.peer.ClockKeeper;
import io.caxton.server.storage.FreeSpace;
import io.caxton.server.verify.ReplicaCheck;
import io.caxton.server.verify.StateRebuild;
import io.caxton.state.view.State;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The numbers that a node tells of itself, by their names. */
public final class NodeMetrics {
  /**
   * Released gauges that only increase, and the counter exported beside each. OpenMetrics does not
   * allow a gauge {@code x} together with a counter {@code x_total}.
   */
  private static final Map<String, String> COUNTER_NAMES =
      Map.of(
          "leadership_changes",
          "leader_terms_total",
          "state_rebuilds",
          "state_replacements_total",
          "raft_elections",
          "raft_elections_started_total",
          "raft_leaderships_given_up",
          "raft_leader_handovers_total",
          "raft_election_timeouts",
          "raft_leader_timeouts_total",
          "raft_leaders_found_gone",
          "raft_leader_disconnects_total",
          "raft_snapshots_installed",
          "raft_snapshot_installs_total",
          "raft_flush_count",
          "raft_flushes_total");

  private final MetricRegistry metrics = new MetricRegistry();
  private final PrometheusRegistry counters = new PrometheusRegistry();

  public NodeMetrics() {
    metrics.register("jvm_gc", new GarbageCollectorMetricSet());
    metrics.register("jvm_memory", new MemoryUsageGaugeSet());
    ProcessMetrics.builder().register(counters);
    CounterWithCallback.builder()
        .name("caxton_refused_calls_total")
        .help("Calls that were refused, by the reason that the caller was given")
        .labelNames("reason")
        .callback(
            refused -> RefusedCalls.forEach((reason, count) -> refused.call(count, reason.name())))
        .register(counters);
  }

  /** For meters and histograms. */
  public MetricRegistry registry() {
    return metrics;
  }

  /** For everything else. */
  public PrometheusRegistry counters() {
    return counters;
  }

  private void gauge(String name, String help, LongSupplier value) {
    GaugeWithCallback.builder()
        .name("caxton_" + name)
        .help(help)
        .callback(now -> now.call(value.getAsLong()))
        .register(counters);
    if (COUNTER_NAMES.containsKey(name)) {
      CounterWithCallback.builder()
          .name("caxton_" + COUNTER_NAMES.get(name))
          .help(help)
          .callback(now -> now.call(Math.max(0, value.getAsLong())))
          .register(counters);
    }
  }

  public void consensus(Map<String, LongSupplier> gauges) {
    gauges.forEach((name, value) -> gauge(name, "Of the log and its replication", value));
  }

  /** What the state holds, and how old the newest copy of it on disk is. */
  public void contents(Engine engine, Snapshots snapshots, LongSupplier wallClock) {
    Supplier<State> newest = engine.views()::newest;
    MultiCollector queues =
        new QueueMetrics(newest, engine.live()::headSubmittedWallMillis, wallClock);

    // Totals of a state that is still replayed would look as if they had begun anew.
    for (MultiCollector one :
        List.of(queues, new AgentMetrics(newest), new IncidentMetrics(newest))) {
      counters.register(() -> snapshots.isCaughtUp() ? one.collect() : MetricSnapshots.of());
    }
    GaugeWithCallback.builder()
        .name("caxton_snapshot_age_seconds")
        .help("Since the state was as the newest snapshot has it; 0 without one")
        .callback(age -> age.call(ageSeconds(snapshots.newestWallMillis(), wallClock)))
        .register(counters);
    CounterWithCallback.builder()
        .name("caxton_snapshots_failed_total")
        .help("Snapshots that could not be written")
        .callback(failed -> failed.call(snapshots.failures().count()))
        .register(counters);
  }

  private static double ageSeconds(long wallMillis, LongSupplier wallClock) {
    return wallMillis == 0 ? 0 : Math.max(0, wallClock.getAsLong() - wallMillis) / 1e3;
  }

  public void state(Engine engine, StateMemory memory, BodyMemory bodies) {
    gauge("position", "Commands applied", engine::position);
    gauge(
        "tick_millis",
        "The time of the cluster, which leases count by",
        engine.live()::appliedTick);
    gauge("state_memory_bytes", "What the state takes of the heap", memory::bytes);
    gauge(
        "state_memory_bytes_max", "What it may take before new work is refused", memory::bytesMax);
    gauge("body_memory_bytes", "Events and messages that no snapshot has yet", bodies::bytes);
    gauge(
        "conflicts_open",
        "Conflicts that wait for a decision",
        () -> engine.views().newest().openConflicts());
    gauge(
        "compensations_stuck",
        "Compensations that wait for somebody to resolve them",
        () -> engine.views().newest().heldCompensations());
  }

  public void leadership(LeaderWork leader) {
    gauge("leading", "1 on the leader", () -> leader.leadership().leading() ? 1 : 0);
    gauge("leadership_changes", "How often this node began to lead", leader.leadership()::changes);
    gauge("pending_bytes", "Commands that wait or are under way", leader.proposer()::pendingBytes);
  }

  public void readiness(Housekeeping housekeeping, Apart apart) {
    gauge("apart", "1 while this node reaches no majority", () -> apart.isApart() ? 1 : 0);
    gauge("apart_bytes", "What it has kept apart and is not merged yet", apart::keptBytes);
    gauge("ready", "1 if this node serves", () -> housekeeping.ready() ? 1 : 0);
    gauge(
        "apply_lag_entries",
        "Entries of the log that are committed and not applied yet",
        housekeeping::applyLagEntries);
  }

  public void checks(TakenDigests digests, StateRebuild rebuild, ReplicaCheck replicas) {
    gauge(
        "verified_position",
        "The last position with the state of a majority",
        digests::verifiedPosition);
    gauge("state_rebuilds", "Times that the state differed from a majority's", rebuild::count);
    gauge(
        "replicas_undecided",
        "1 while replicas differ and no majority agrees",
        () -> replicas.undecided() ? 1 : 0);
  }

  public void surroundings(FreeSpace disk, ClockKeeper clocks, Api api, LastBackup backup) {
    gauge("backup_age_seconds", "Of the newest whole backup; -1 without one", backup::ageSeconds);
    gauge("disk_free_bytes", "Free space for data", disk::freeBytes);
    gauge(
        "clock_disagreement_millis",
        "This clock against the majority's",
        clocks::disagreementMillis);
    gauge("open_streams", "Streams of grants, messages and watches", api::openStreams);
  }
}
