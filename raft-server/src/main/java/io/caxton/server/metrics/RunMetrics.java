package io.caxton.server.metrics;

import io.caxton.state.result.Effect;
import io.caxton.state.result.RunMeasure;
import io.caxton.state.view.State;
import io.caxton.v1.Charge;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Durations, failures and spending per function. A leader counts the commands that it answers, so
 * followers and log replays add nothing, and the sum over the nodes is the cluster's total.
 */
public final class RunMetrics {
  /** Each function has about 25 series. */
  static final int FUNCTIONS_MAX = 500;

  /** Per function, because clients choose the names of units. */
  static final int UNITS_MAX = 8;

  /** No fleet, queue or unit can have this name. */
  private static final String OTHERS = "(others)";

  /** The failure that every SDK records for a step that its handler no longer needs. */
  private static final String CANCELLED = "cancelled by the handler";

  private final Histogram durations =
      Histogram.builder()
          .name("caxton_run_duration_seconds")
          .help("Time from the submission of a run until it completed, failed or was cancelled")
          .labelNames("fleet", "queue")
          .classicOnly()
          .classicUpperBounds(
              0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3_600, 21_600, 86_400,
              604_800)
          .withoutExemplars()
          .build();
  private final Counter stepFailures =
      counter(
          "caxton_step_failures_total", "Tries of steps that failed", "fleet", "queue", "final");
  private final Counter effectFailures =
      counter("caxton_effect_failures_total", "Tries of effects that failed", "fleet", "queue");
  private final Counter unknowns =
      counter(
          "caxton_effect_unknown_outcomes_total",
          "Tries of effects whose outcome became unknown",
          "fleet",
          "queue");
  private final Counter spent =
      counter(
          "caxton_budget_spent_total",
          "Amounts that runs and their effects were charged",
          "fleet",
          "queue",
          "unit");

  private final Map<Name, Series> functions = new HashMap<>();
  private final Series others = new Series(new Name(OTHERS, OTHERS));

  private record Name(String fleet, String queue) {}

  public RunMetrics() {
    spent.initLabelValues(OTHERS, OTHERS, OTHERS);
  }

  private static Counter counter(String name, String help, String... labels) {
    return Counter.builder().name(name).help(help).labelNames(labels).withoutExemplars().build();
  }

  public synchronized void count(Effect.RunMeasured event) {
    series(new Name(event.fleet(), event.queue().isEmpty() ? OTHERS : event.queue()))
        .count(event.measure());
  }

  private synchronized Series series(Name name) {
    return functions.size() < FUNCTIONS_MAX
        ? functions.computeIfAbsent(name, Series::new)
        : functions.getOrDefault(name, others);
  }

  public MetricSnapshots collect(State state) {
    Set<Name> existing = new HashSet<>();
    for (String fleet : state.fleets()) {
      state.queues(fleet).values().forEach(queue -> existing.add(new Name(fleet, queue.getName())));
    }
    // rate() misses the first event of a series that does not start at 0, also after a failover.
    // With more queues, idle ones would take the places of busy ones.
    if (existing.size() <= FUNCTIONS_MAX) {
      existing.forEach(this::series);
    }
    MetricSnapshots all =
        MetricSnapshots.of(
            durations.collect(),
            stepFailures.collect(),
            effectFailures.collect(),
            unknowns.collect(),
            spent.collect());
    state.fleets().forEach(fleet -> existing.add(new Name(fleet, OTHERS)));
    dropDeletedIfFull(existing);
    return all;
  }

  private synchronized void dropDeletedIfFull(Set<Name> existing) {
    if (functions.size() == FUNCTIONS_MAX) {
      for (Name name : List.copyOf(functions.keySet())) {
        if (!existing.contains(name)) {
          functions.remove(name).remove();
        }
      }
    }
  }

  /** A call that is charged to a tenant's budget and to a shared one has used its tokens once. */
  private static Map<String, Long> byUnit(RunMeasure.Spent settled) {
    return settled.reserved().stream()
        .collect(Collectors.toMap(Charge::getUnit, charge -> amount(settled, charge), Math::max));
  }

  private static long amount(RunMeasure.Spent settled, Charge reserved) {
    return settled.reported().stream()
        .filter(
            one ->
                one.getKey().equals(reserved.getKey()) && one.getUnit().equals(reserved.getUnit()))
        .findFirst()
        .map(Charge::getAmount)
        .orElse(settled.whole() ? reserved.getAmount() : 0);
  }

  /** The series of one function. */
  private final class Series {
    private final String fleet;
    private final String queue;
    private final DistributionDataPoint duration;
    private final Set<String> units = new HashSet<>();

    Series(Name name) {
      fleet = name.fleet();
      queue = name.queue();
      duration = durations.labelValues(fleet, queue);
      stepFailures.initLabelValues(fleet, queue, "true");
      stepFailures.initLabelValues(fleet, queue, "false");
      effectFailures.initLabelValues(fleet, queue);
      unknowns.initLabelValues(fleet, queue);
    }

    void count(RunMeasure measure) {
      switch (measure) {
        case RunMeasure.Ended ended -> duration.observe(ended.durationMillis() / 1e3);
        case RunMeasure.StepTried step -> {
          stepFailures.labelValues(fleet, queue, "false").inc(step.tries() - 1L);
          if (!step.failure().isEmpty() && !step.failure().equals(CANCELLED)) {
            stepFailures.labelValues(fleet, queue, "true").inc();
          }
        }
        case RunMeasure.EffectFailed failed -> effectFailures.labelValues(fleet, queue).inc();
        case RunMeasure.OutcomeUnknown unknown -> unknowns.labelValues(fleet, queue).inc();
        case RunMeasure.Spent settled -> byUnit(settled).forEach(this::spend);
      }
    }

    /** Adds a double, because large charges would overflow a long. */
    private void spend(String unit, long amount) {
      String label = units.size() < UNITS_MAX || units.contains(unit) ? unit : OTHERS;
      units.add(label);
      spent.labelValues(fleet, queue, label).inc((double) amount);
    }

    void remove() {
      durations.remove(fleet, queue);
      stepFailures.remove(fleet, queue, "true");
      stepFailures.remove(fleet, queue, "false");
      effectFailures.remove(fleet, queue);
      unknowns.remove(fleet, queue);
      units.forEach(unit -> spent.remove(fleet, queue, unit));
    }
  }
}
