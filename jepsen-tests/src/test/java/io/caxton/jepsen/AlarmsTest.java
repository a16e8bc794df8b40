package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.Prometheus.Pace;
import io.caxton.jepsen.node.NodeShim;
import io.caxton.jepsen.node.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Each alarm that is shipped is silent while all is well, and rings in a real Prometheus for a real
 * fault, at {@link Pace#FORTY_TIMES}. With {@code -Dcaxton.quiet.minutes=60} a quiet hour at the
 * shipped pace comes first.
 */
@Tag("operations")
@Tag("slow")
class AlarmsTest {
  /** Eight minutes, as the alarms count them. */
  private static final Duration QUIET = Duration.ofSeconds(12);

  @RegisterExtension final Clusters clusters = new Clusters();

  private final ClusterFaults three = new ClusterFaults(clusters);
  private final NodeFaults one = new NodeFaults(clusters);
  private final List<AlarmFault.Story> stories =
      Stream.concat(three.stories().stream(), one.stories().stream()).toList();

  @Test
  void shouldHaveAFaultForEachAlarm() throws IOException {
    assertThat(
            stories.stream()
                .flatMap(story -> story.rounds().stream())
                .flatMap(round -> AlarmFault.alarms(round).stream()))
        .containsExactlyInAnyOrderElementsOf(
            Prometheus.shippedAlarms().stream()
                // It takes a day to fire, so MonitoringTest checks it in simulated time.
                .filter(alarm -> !alarm.equals("CaxtonBackupMissing"))
                .toList());
  }

  @Test
  @Tag("long")
  @Timeout(value = 90, unit = TimeUnit.MINUTES)
  void shouldBeSilentWhileAllIsWellAndRingForEachFault() throws Exception {
    // given two clusters at work
    Prometheus.require();
    Needs.root();
    Needs.openssl();
    NodeShim shim = Needs.nodeShim(clusters.folder());
    Map<String, TestCluster> jobs =
        Map.of(NodeFaults.JOB, one.start(shim), ClusterFaults.JOB, three.start(shim));
    Prometheus prometheus = watch(jobs, Pace.FORTY_TIMES);
    three.work();
    one.work();

    // when nothing is wrong, then no alarm is even pending
    long minutes = Long.getLong("caxton.quiet.minutes", 0);
    if (minutes > 0) {
      staysSilent(watch(jobs, Pace.AS_SHIPPED), Duration.ofMinutes(minutes));
    }
    staysSilent(prometheus, QUIET);

    // when the faults come, then each is told
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      CompletionService<Void> told = new ExecutorCompletionService<>(threads);
      stories.forEach(story -> told.submit(() -> tell(story, prometheus)));
      try {
        for (int i = 0; i < stories.size(); i++) {
          told.take().get();
        }
      } finally {
        threads.shutdownNow();
      }
    }
  }

  private Prometheus watch(Map<String, TestCluster> jobs, Pace pace) throws IOException {
    return clusters.closing(new Prometheus(clusters.folder().resolve(pace.name()), pace, jobs));
  }

  private void staysSilent(Prometheus prometheus, Duration time) throws Exception {
    // Nodes that start are down or not ready, and a rise takes two looks.
    prometheus.awaitValue("count(caxton_ready == 1)", 4);
    prometheus.awaitValue("count(increase(caxton_tasks_completed_total[1m]) > 0) >= bool 4", 1);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(prometheus.ask("ALERTS")).isEmpty());

    one.recoverWell();

    Awaitility.await()
        .pollInterval(Duration.ofMillis(500))
        .failFast(() -> assertThat(prometheus.ask("ALERTS")).isEmpty())
        .during(time)
        .atMost(time.plus(Clusters.PATIENCE))
        .until(() -> true);
  }

  private static Void tell(AlarmFault.Story story, Prometheus prometheus) throws Exception {
    for (List<AlarmFault> round : story.rounds()) {
      long began = System.nanoTime();
      // What an earlier fault has rung by the way proves nothing.
      Awaitility.await()
          .untilAsserted(
              () ->
                  assertThat(prometheus.ringing(story.job()))
                      .doesNotContainAnyElementsOf(AlarmFault.alarms(round)));
      for (AlarmFault fault : round) {
        fault.cause().run();
      }
      Set<String> silent = new HashSet<>(AlarmFault.alarms(round));
      Awaitility.await()
          .pollInterval(Duration.ofMillis(250))
          .untilAsserted(
              () -> {
                prometheus.ringing(story.job()).forEach(silent::remove);
                assertThat(silent).as("alarms that have not rung").isEmpty();
              });
      List<String> over = new ArrayList<>();
      round.forEach(fault -> over.addAll(fault.ends()));
      Awaitility.await()
          .untilAsserted(
              () -> assertThat(prometheus.ringing(story.job())).noneMatch(over::contains));
      System.out.printf(
          "after %d ms: %s%n", (System.nanoTime() - began) / 1_000_000, AlarmFault.alarms(round));
    }
    return null;
  }
}
