package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantedTasks;
import io.caxton.client.NewCheckpoint;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.BeginRecoveryResponse;
import io.caxton.v1.CommitRecoveryRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.NewEvent;
import io.caxton.v1.NewTask;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.SkippedCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The dashboard that is shipped, in a real Prometheus, and when its alarms ring to the minute. */
@Tag("operations")
@Tag("slow")
class MonitoringTest {
  private static final Pattern PAGE =
      Pattern.compile("manual: (docs/[a-z/-]+\\.md)(?:#([a-z-]+))?");
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final int TASKS = 60;
  private static final int LEFT = 10;
  private static final int RECOVERIES = 12;
  private static final int EVENTS = 30;

  @RegisterExtension final Clusters clusters = new Clusters();

  private TestCluster cluster;
  private CaxtonClient client;
  private Ask ask;
  private Prometheus prometheus;

  @BeforeEach
  void requirePrometheus() {
    Prometheus.require();
  }

  @Test
  @Tag("long")
  void shouldRingForEachFaultInTimeAndNotBefore() throws IOException {
    // given the alarms beside the faults that were made for them
    Path rules = Prometheus.shipped("caxton-alarms.yml");
    Path faults = Path.of("src/test/resources/monitoring/caxton-alarms-test.yml");
    Files.copy(rules, clusters.folder().resolve(rules.getFileName()));
    Path test = Files.copy(faults, clusters.folder().resolve(faults.getFileName()));

    // when, then
    Shell.run("promtool", "test", "rules", test.toString());

    // and none is without a fault, or without a page of the manual
    String all = Files.readString(rules);
    List<String> alarms = Prometheus.shippedAlarms();
    assertThat(alarms)
        .hasSizeGreaterThan(20)
        .allSatisfy(name -> assertThat(Files.readString(faults)).contains('"' + name + '"'));
    assertThat(PAGE.matcher(all).results()).hasSameSizeAs(alarms);
    assertThat(PAGE.matcher(all).results())
        .allSatisfy(
            page ->
                assertThat(headings(Path.of("..", page.group(1))))
                    .contains(page.group(2) == null ? "" : page.group(2)));
  }

  @Test
  void shouldTakeRatesOfCountersOnly() throws IOException {
    for (String file : List.of("caxton-alarms.yml", "caxton-dashboard.json")) {
      assertThat(
              Pattern.compile("(?:increase|rate)\\((caxton_\\w+)")
                  .matcher(Files.readString(Prometheus.shipped(file)))
                  .results()
                  .map(found -> found.group(1)))
          .allMatch(name -> name.matches(".*_(total|bucket|count)"));
    }
  }

  /** As links name them; the empty one is the page itself. */
  private static List<String> headings(Path page) throws IOException {
    List<String> headings = new ArrayList<>(List.of(""));
    for (String line : Files.readAllLines(page)) {
      if (line.startsWith("## ")) {
        headings.add(line.substring(3).toLowerCase(Locale.ROOT).replace(' ', '-'));
      }
    }
    return headings;
  }

  @Test
  @Tag("long")
  void shouldShowWhatHappened() throws Exception {
    // given a cluster at work
    cluster = clusters.of(3).start();
    client = clusters.closing(cluster.client());
    ask = new Ask(client);
    prometheus =
        clusters.closing(
            new Prometheus(
                clusters.folder().resolve("prometheus"),
                Prometheus.Pace.FORTY_TIMES,
                Map.of("caxton", cluster)));
    prometheus.awaitValue("sum(caxton_ready)", 3);
    work();
    recover();
    prometheus.awaitValue("sum(caxton_recovered_agents_total)", RECOVERIES);
    prometheus.awaitValue("min(count_over_time(caxton_leading[1h])) >= bool 5", 1);

    // when an agent and the leader die, nobody takes what is in a queue, and a state is lost
    submit(LEFT);
    ask.register("lost", Duration.ofMillis(500));
    TestNode leader = cluster.awaitLeader();
    leader.kill();
    cluster.awaitLeaderOtherThan(leader);
    commit(begin(SkippedCheckpoint.newBuilder().setVersion(1).setCause("digest").build()), 0);
    assertThatThrownBy(() -> ask.task("unknown")).isInstanceOf(CaxtonException.class);

    // then the panels show what happened
    prometheus.awaitValue("max(caxton_agents{state=\"lost\"})", 1);
    prometheus.awaitValue("sum(caxton_data_loss_events_total)", 1);
    prometheus.awaitValue("sum(caxton_ready)", 2);
    prometheus.awaitValue(
        "sum(rate(caxton_refused_calls_total{reason=\"NOT_FOUND\"}[1m])) > bool 0", 1);
    prometheus.awaitValue("min(caxton_queue_head_age_seconds) >= bool 3", 1);
    Map<String, List<String>> panels = Dashboard.queries();
    for (Map.Entry<String, List<String>> panel : panels.entrySet()) {
      for (String query : panel.getValue()) {
        assertThat(prometheus.ask(query)).as("%s: %s", panel.getKey(), query).isNotEmpty();
      }
    }
    assertThat(
            prometheus.ask(
                "process_cpu_seconds_total and process_open_fds and process_start_time_seconds"))
        .isNotEmpty();
    assertThat(shown("Success rate")).containsExactly(1.0);
    assertThat(shown("Recoveries within the objective")).containsExactly(1.0);
    assertThat(shown("Data loss")).containsExactlyInAnyOrder(1.0, 0.0, 0.0);
    assertThat(shown("Replay speed")).containsExactly(EVENTS * 100.0);
    assertThat(shown("Checkpoint size"))
        .allSatisfy(size -> assertThat(size).isBetween(1024.0, 4096.0));
    assertThat(shown("Ready tasks")).containsExactly((double) LEFT);
    assertThat(shown("Age of the queue's head"))
        .singleElement(InstanceOfAssertFactories.DOUBLE)
        .isBetween(3.0, 300.0);
    assertThat(prometheus.ask(panels.get("Rejected requests").getFirst()))
        .extracting(refused -> refused.label("reason"))
        .contains("NOT_FOUND");
    assertThat(shown("Leader").stream().mapToDouble(leads -> leads).sum()).isEqualTo(1);
    assertThat(shown("Ready nodes")).containsExactly(2.0, 3.0);
    assertThat(prometheus.ask("max by (state) (caxton_tasks)"))
        .filteredOn(tasks -> tasks.value() != 0)
        .extracting(tasks -> tasks.label("state") + " " + (int) tasks.value())
        .containsExactlyInAnyOrder("ready " + LEFT, "ended " + TASKS);
    assertThat(value("max(caxton_tasks_completed_total)")).isEqualTo(TASKS);
    assertThat(value("sum(max_over_time(caxton_recovered_agents_total[1h]))"))
        .isCloseTo(RECOVERIES + 1, within(1.0));
  }

  /** What all queries of a panel give, in their order. */
  private List<Double> shown(String panel) throws IOException, InterruptedException {
    List<Double> values = new ArrayList<>();
    for (String query : Dashboard.queries().get(panel)) {
      prometheus.ask(query).forEach(sample -> values.add(sample.value()));
    }
    return values;
  }

  private double value(String query) throws IOException, InterruptedException {
    List<Prometheus.Sample> samples = prometheus.ask(query);
    return samples.size() == 1 ? samples.getFirst().value() : Double.NaN;
  }

  private void submit(int tasks) {
    for (int i = 0; i < tasks; i++) {
      ask.submit(NewTask.newBuilder().setQueue("work").build());
    }
  }

  private void work() {
    submit(TASKS);
    GrantedTasks worker = ask.agent("worker", LEASE);
    List<Grant> granted = Ask.claim(worker, "work", TASKS, LEASE, Ask.WAIT);
    assertThat(granted).hasSize(TASKS);
    granted.forEach(grant -> Ask.complete(worker, grant));
  }

  /** An agent with some events and a checkpoint comes back again and again. */
  private void recover() {
    AgentEpoch first = AgentEpoch.of(ask.register("a", LEASE));
    NewEvent event = NewEvent.newBuilder().setBody(ByteString.copyFromUtf8("x")).build();
    CaxtonException.join(
        client.journals().of(first).append(Collections.nCopies(EVENTS, event), OptionalLong.of(0)));
    CaxtonException.join(
        client
            .checkpoints()
            .of(first)
            .save(new NewCheckpoint(EVENTS, "sum", "test", false), new byte[2_000]));
    for (int i = 0; i < RECOVERIES; i++) {
      commit(begin(), 1);
    }
  }

  private BeginRecoveryResponse begin(SkippedCheckpoint... damaged) {
    return CaxtonException.join(
        client
            .recoveries()
            .begin(
                BeginRecoveryRequest.newBuilder()
                    .setRegistration(
                        RegisterAgentRequest.newBuilder()
                            .setAgentId("a")
                            .setLeaseMillis((int) LEASE.toMillis()))
                    .addSchemaIds("sum")
                    .addAllDamagedCheckpoints(List.of(damaged))
                    .build()));
  }

  private void commit(BeginRecoveryResponse begun, long checkpoint) {
    CaxtonException.join(
        client
            .recoveries()
            .commit(
                AgentEpoch.of(begun.getAgent()),
                CommitRecoveryRequest.newBuilder()
                    .setAppliedSeq(EVENTS)
                    .setCheckpointVersion(checkpoint)
                    .setEventsApplied(EVENTS)
                    .setTookMillis(20)
                    .setReplayMillis(10)
                    .build()));
  }
}
