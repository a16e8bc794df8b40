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
import io.caxton.server.metrics.DocumentMetrics;
import io.caxton.server.metrics.IncidentMetrics;
import io.caxton.server.metrics.QueueMetrics;
import io.caxton.server.metrics.QuotaMetrics;
import io.caxton.server.metrics.RunMetrics;
import io.caxton.server.node.background.Housekeeping;
import io.caxton.server.node.background.LeaderWork;
import io.caxton.server.peer.ClockKeeper;
import io.caxton.server.read.ResponseMemory;
import io.caxton.server.storage.FreeSpace;
import io.caxton.server.verify.ReplicaCheck;
import io.caxton.server.verify.Scrubber;
import io.caxton.server.verify.StateRebuild;
import io.caxton.state.snapshot.SnapshotScrub;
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
  private final RunMetrics runs = new RunMetrics();

  public NodeMetrics() {
    metrics.register("jvm_gc", new GarbageCollectorMetricSet());
    metrics.register("jvm_memory", new MemoryUsageGaugeSet());
    ProcessMetrics.builder().register(counters);
    CounterWithCallback.builder()
        .name("caxton_refused_calls_total")
        .help("Requests that this node rejected, by error reason")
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

  public RunMetrics runs() {
    return runs;
  }

  private void gauge(String name, String help, LongSupplier value) {
    GaugeWithCallback.builder()
        .name("caxton_" + name)
        .help(help)
        .callback(now -> now.call(value.getAsLong()))
        .register(counters);
    if (COUNTER_NAMES.containsKey(name)) {
      counter(COUNTER_NAMES.get(name), help, value);
    }
  }

  private void counter(String name, String help, LongSupplier value) {
    CounterWithCallback.builder()
        .name("caxton_" + name)
        .help(help)
        .callback(now -> now.call((double) Math.max(0, value.getAsLong())))
        .register(counters);
  }

  public void consensus(Map<String, LongSupplier> gauges) {
    gauges.forEach((name, value) -> gauge(name, raftHelp(name), value));
  }

  private static String raftHelp(String name) {
    return switch (name) {
      case "raft_flush_count" -> "Times that this node synced the Raft log to disk";
      case "raft_flush_micros_p50" -> "Median latency of syncing the Raft log to disk";
      case "raft_flush_micros_p99" -> "99th percentile latency of syncing the Raft log to disk";
      case "raft_log_queue_entries" -> "Raft log entries waiting to be written to disk";
      case "raft_pending_records" ->
          "Raft log records on the leader that are waiting for a majority";
      case "raft_elections" -> "Elections that this node started";
      case "raft_election_timeouts" -> "Times that the election timeout expired on this node";
      case "raft_leaders_found_gone" ->
          "Elections that this node started because the leader's connections closed";
      case "raft_leaderships_given_up" ->
          "Times that this node gave up leadership because it was stalled or slow";
      case "raft_snapshots_installed" -> "Snapshots that this node installed from another node";
      case "raft_follower_lag_entries_max" ->
          "Raft log entries by which the slowest follower trails this leader";
      default -> "A statistic of the Raft log and its replication";
    };
  }

  /** What the state holds, and how old the newest copy of it on disk is. */
  public void contents(Engine engine, Snapshots snapshots, LongSupplier wallClock) {
    Supplier<State> newest = engine.views()::newest;
    MultiCollector queues =
        new QueueMetrics(newest, engine.live()::headSubmittedWallMillis, wallClock);
    counters.register(() -> runs.collect(newest.get()));

    // Totals of a state that is still replayed would look as if they had begun anew.
    for (MultiCollector one :
        List.of(
            queues,
            new AgentMetrics(newest),
            new IncidentMetrics(newest),
            new QuotaMetrics(newest),
            new DocumentMetrics(newest))) {
      counters.register(() -> snapshots.isCaughtUp() ? one.collect() : MetricSnapshots.of());
    }
    GaugeWithCallback.builder()
        .name("caxton_snapshot_age_seconds")
        .help("Age of the state in this node's newest snapshot; 0 if there is no snapshot")
        .callback(age -> age.call(ageSeconds(snapshots.newestWallMillis(), wallClock)))
        .register(counters);
    CounterWithCallback.builder()
        .name("caxton_snapshots_failed_total")
        .help("Snapshots that could not be written")
        .callback(failed -> failed.call(snapshots.failures().count()))
        .register(counters);
    gauge(
        "table_files",
        "Files that hold the rows of on-disk tables",
        () -> snapshots.usage().tableFiles());
    gauge(
        "table_bytes", "Size of the files of on-disk tables", () -> snapshots.usage().tableBytes());
    gauge(
        "obsolete_file_bytes",
        "Size of the files that the next two snapshots will delete",
        () -> snapshots.usage().obsoleteBytes());
    CounterWithCallback.builder()
        .name("caxton_table_compactions_total")
        .help("Table files that compaction has written")
        .callback(count -> count.call(snapshots.compactor().compactions()))
        .register(counters);
  }

  private static double ageSeconds(long wallMillis, LongSupplier wallClock) {
    return wallMillis == 0 ? 0 : Math.max(0, wallClock.getAsLong() - wallMillis) / 1e3;
  }

  public void state(Engine engine, StateMemory memory, BodyMemory bodies) {
    gauge(
        "position",
        "Position (cluster-wide revision) of the last command that this node applied",
        engine::position);
    gauge(
        "tick_millis",
        "Monotonic cluster time, which is used to measure leases",
        engine.live()::appliedTick);
    gauge(
        "state_memory_bytes", "Estimated heap memory used by the replicated state", memory::bytes);
    gauge(
        "state_memory_bytes_max",
        "Heap memory that the replicated state may use on this node before new work "
            + "is rejected",
        memory::bytesMax);
    gauge(
        "body_memory_bytes",
        "Heap memory used by tasks, events, messages and checkpoints that are not in "
            + "a snapshot yet",
        bodies::bytes);
    gauge(
        "conflicts_open",
        "Unresolved conflicts from writes made during a network partition",
        () -> engine.views().newest().openConflicts());
    gauge(
        "compensations_stuck",
        "Saga compensations that are waiting for an operator to resolve them",
        () -> engine.views().newest().heldCompensations());
  }

  public void leadership(LeaderWork leader) {
    gauge(
        "leading",
        "1 if this node is the Raft leader",
        () -> leader.leadership().leading() ? 1 : 0);
    gauge(
        "leadership_changes",
        "Times that this node became the leader",
        leader.leadership()::changes);
    gauge(
        "pending_bytes",
        "Size of the commands that are queued or being replicated",
        leader.proposer()::pendingBytes);
  }

  public void readiness(Housekeeping housekeeping, Apart apart) {
    gauge(
        "apart",
        "1 while this node is partitioned from the majority",
        () -> apart.isApart() ? 1 : 0);
    gauge(
        "apart_bytes",
        "Size of the writes buffered during a network partition that are not merged yet",
        apart::keptBytes);
    gauge(
        "ready",
        "1 if this node has caught up and is ready to serve requests",
        () -> housekeeping.ready() ? 1 : 0);
    gauge(
        "apply_lag_entries",
        "Raft log entries that are committed but not yet applied on this node",
        housekeeping::applyLagEntries);
  }

  public void checks(TakenDigests digests, StateRebuild rebuild, ReplicaCheck replicas) {
    gauge(
        "verified_position",
        "Last position at which this node's state digest matched the majority's",
        digests::verifiedPosition);
    gauge(
        "state_rebuilds",
        "Times that this node's state diverged from the majority's and had to be replaced",
        rebuild::count);
    gauge(
        "replicas_undecided",
        "1 while the replicas' states differ and no majority agrees on one",
        () -> replicas.undecided() ? 1 : 0);
  }

  public void scrub(Scrubber scrubber, SnapshotScrub files) {
    counter(
        "scrub_bytes_total",
        "Bytes of snapshot files that the scrub has checked",
        scrubber::checkedBytes);
    counter(
        "scrub_passes_total",
        "Completed passes of the scrub over all snapshot files",
        scrubber::passes);
    counter(
        "scrub_repairs_total",
        "Corrupt pages, footers and manifests that were repaired in place",
        files::repairs);
    gauge(
        "scrub_corrupt_files",
        "Corrupt snapshot files that this node has not repaired or replaced",
        () -> files.corrupt().size());
  }

  public void surroundings(FreeSpace disk, ClockKeeper clocks, Api api, LastBackup backup) {
    gauge(
        "backup_age_seconds",
        "Age of the newest complete backup known to this node; -1 if there is none",
        backup::ageSeconds);
    gauge(
        "disk_free_bytes", "Free space on the disk that holds the data directory", disk::freeBytes);
    gauge(
        "clock_disagreement_millis",
        "Offset of this node's wall clock from the majority's; 0 while it is within tolerance",
        clocks::disagreementMillis);
    gauge(
        "open_streams",
        "Open streams (such as task, message and watch streams) on this node",
        api::openStreams);
    gauge(
        "unread_response_bytes",
        "Memory held by responses that clients have not read yet",
        ResponseMemory.PROCESS::bytes);
  }
}
