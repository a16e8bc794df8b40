package io.caxton.server.node.background;

import io.caxton.server.error.Fatal;
import io.caxton.state.task.read.StuckTasks;
import io.caxton.state.view.State;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks now and then for tasks that nothing will ever move on, in a view and on a thread of its
 * own. Every node looks at its own state.
 */
public final class StuckTaskWatch {
  private static final Logger LOG = LoggerFactory.getLogger(StuckTaskWatch.class);

  private final Supplier<State> newest;
  private final Executor looking;
  private final Gauge gauge;
  private volatile boolean underWay;

  public StuckTaskWatch(Supplier<State> newest, Executor looking, PrometheusRegistry registry) {
    this.newest = newest;
    this.looking = looking;
    this.gauge =
        Gauge.builder()
            .name("caxton_stuck_tasks")
            .help("Unfinished tasks that cannot make progress without intervention, by cause")
            .labelNames("cause")
            .register(registry);
    for (StuckTasks.Cause cause : StuckTasks.Cause.values()) {
      gauge.labelValues(cause.label()).set(0);
    }
  }

  /** Begins a look, unless the one before is still under way. */
  void look() {
    if (underWay) {
      return;
    }
    underWay = true;
    CompletableFuture.runAsync(this::lookNow, looking)
        .whenComplete(
            Fatal.guard(
                (done, failure) -> {
                  underWay = false;
                  if (failure != null) {
                    LOG.warn("could not check for stuck tasks: {}", failure.toString());
                  }
                }));
  }

  private void lookNow() {
    StuckTasks.Report report = StuckTasks.of(newest.get());
    for (StuckTasks.Cause cause : StuckTasks.Cause.values()) {
      gauge.labelValues(cause.label()).set(report.count(cause));
    }
    if (report.isFault()) {
      LOG.error(
          "found stuck tasks that cannot make progress; inspect them with 'caxton task "
              + "explain': {}",
          report);
    }
  }
}
