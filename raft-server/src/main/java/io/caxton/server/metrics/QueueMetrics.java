package io.caxton.server.metrics;

import io.caxton.state.queue.QueueReads;
import io.caxton.state.view.State;
import io.caxton.v1.Queue;
import io.caxton.v1.StateHeader.Discards;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * What is in the queues, and what went through them. Every node tells it of the state that all
 * have: a series is not to be added up over the nodes.
 */
public final class QueueMetrics implements MultiCollector {
  /** So many have series of their own, the first by fleet and name; the others share theirs. */
  static final int QUEUES_MAX = 1_000;

  /** No queue can be named so. */
  private static final String OTHERS = "(others)";

  private static final Map<String, ToLongFunction<Queue>> STATES = new LinkedHashMap<>();
  private static final Map<String, ToLongFunction<Queue>> TOTALS = new LinkedHashMap<>();

  static {
    STATES.put("ready", Queue::getReadyTasks);
    STATES.put("delayed", Queue::getDelayedTasks);
    STATES.put("blocked", Queue::getBlockedTasks);
    STATES.put("held", Queue::getHeldTasks);
    STATES.put("running", Queue::getRunningTasks);
    STATES.put("dead", Queue::getDeadTasks);
    STATES.put("ended", Queue::getRetainedTasks);
    TOTALS.put("submitted", Queue::getSubmittedTotal);
    TOTALS.put("granted", Queue::getGrantedTotal);
    TOTALS.put("completed", Queue::getCompletedTotal);
    TOTALS.put("retried", Queue::getRetriedTotal);
    TOTALS.put("cancelled", Queue::getCancelledTotal);
    TOTALS.put("dead", Queue::getDeadTotal);
    TOTALS.put("discarded", Queue::getDiscardedTotal);
  }

  /** Asks a queue when the oldest of its next tasks was submitted; Long.MAX_VALUE for none. */
  public interface Heads {
    long submittedWallMillis(String fleet, String queue);
  }

  private final Supplier<State> newest;
  private final Heads heads;
  private final LongSupplier wallClock;

  public QueueMetrics(Supplier<State> newest, Heads heads, LongSupplier wallClock) {
    this.newest = newest;
    this.heads = heads;
    this.wallClock = wallClock;
  }

  @Override
  public MetricSnapshots collect() {
    State state = newest.get();
    Series series = new Series();
    for (String fleet : state.fleets()) {
      for (Queue queue : QueueReads.list(state, fleet)) {
        series.add(fleet, queue);
      }
    }
    return series.all().metricSnapshot(discards(state.header().getDiscards())).build();
  }

  /** These series exist from the start and cover every queue, so an alert sees each increase. */
  private static CounterSnapshot discards(Discards totals) {
    CounterSnapshot.Builder counter =
        CounterSnapshot.builder()
            .name("caxton_failed_work_discarded")
            .help("Failed work that was deleted because of its age or a count limit");
    Map.of(
            "task",
            totals.getTasks(),
            "message",
            totals.getMessages(),
            "compensated",
            totals.getCompensated())
        .forEach(
            (kind, total) ->
                counter.dataPoint(
                    new CounterDataPointSnapshot(total, Labels.of("kind", kind), null, 0)));
    return counter.build();
  }

  /** Of one look. */
  private final class Series {
    private final GaugeSnapshot.Builder tasks =
        GaugeSnapshot.builder()
            .name("caxton_tasks")
            .help("Number of tasks in each queue and state");
    private final GaugeSnapshot.Builder headAge =
        GaugeSnapshot.builder()
            .name("caxton_queue_head_age_seconds")
            .help(
                "Time since the oldest task at the head of the queue was submitted; 0 if no "
                    + "task is ready");
    private final Map<String, CounterSnapshot.Builder> totals = new LinkedHashMap<>();
    private final Map<String, Long> others = new LinkedHashMap<>();
    private int queues;

    Series() {
      TOTALS.forEach(
          (event, total) ->
              totals.put(
                  event,
                  CounterSnapshot.builder()
                      .name("caxton_tasks_" + event)
                      .help("Tasks counted as " + event + " since the queue was created")));
    }

    void add(String fleet, Queue queue) {
      if (queues++ >= QUEUES_MAX) {
        STATES.forEach((name, count) -> others.merge(name, count.applyAsLong(queue), Long::sum));
        return;
      }
      STATES.forEach(
          (name, count) -> addTasks(fleet, queue.getName(), name, count.applyAsLong(queue)));
      Labels labels = Labels.of("fleet", fleet, "queue", queue.getName());
      headAge.dataPoint(new GaugeDataPointSnapshot(headAge(fleet, queue), labels, null));
      // Only these: a sum of counters falls when a queue goes, and looks like a restart.
      totals.forEach(
          (event, total) ->
              total.dataPoint(
                  new CounterDataPointSnapshot(
                      TOTALS.get(event).applyAsLong(queue), labels, null, 0)));
    }

    private void addTasks(String fleet, String queue, String state, long count) {
      tasks.dataPoint(
          new GaugeDataPointSnapshot(
              count, Labels.of("fleet", fleet, "queue", queue, "state", state), null));
    }

    private double headAge(String fleet, Queue queue) {
      if (queue.getReadyTasks() == 0) {
        return 0;
      }
      long since = heads.submittedWallMillis(fleet, queue.getName());
      return Math.max(0, wallClock.getAsLong() - since) / 1e3;
    }

    MetricSnapshots.Builder all() {
      others.forEach((state, count) -> addTasks(OTHERS, OTHERS, state, count));
      MetricSnapshots.Builder all =
          MetricSnapshots.builder().metricSnapshot(tasks.build()).metricSnapshot(headAge.build());
      totals.values().forEach(total -> all.metricSnapshot(total.build()));
      return all;
    }
  }
}
