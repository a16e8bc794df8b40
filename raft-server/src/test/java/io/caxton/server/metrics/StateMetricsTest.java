package io.caxton.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.StateMachine;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Effect;
import io.caxton.state.result.RunMeasure;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.NewTask;
import io.caxton.v1.Record;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class StateMetricsTest {
  private static final long NOW = 1_700_000_000_000L;

  private final StateMachine machine = new StateMachine(Limits.BUILT_IN);
  private final MultiCollector queues =
      new QueueMetrics(machine::freeze, machine::headSubmittedWallMillis, () -> NOW + 5_000);

  private void apply(long wallMillis, Command.Builder command) {
    machine.apply(
        Record.newBuilder().setVersion(1).setWallMillis(wallMillis).addCommands(command).build(),
        (index, result) -> assertThat(result.reply().hasRefusal()).isFalse());
  }

  private void submit(long wallMillis, NewTask.Builder... tasks) {
    SubmitTasksRequest.Builder request = SubmitTasksRequest.newBuilder();
    List.of(tasks).forEach(request::addTasks);
    apply(wallMillis, Command.newBuilder().setSubmitTasks(request));
  }

  private static List<String> lines(MultiCollector collector) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(out, collector.collect());
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void shouldTellWhatIsInAQueueAndHowOldItsHeadIs() throws IOException {
    submit(NOW - 7_000, NewTask.newBuilder().setQueue("q").setDelayMillis(60_000));
    submit(NOW, NewTask.newBuilder().setQueue("q").setPriority(1));
    submit(NOW + 1_000, NewTask.newBuilder().setQueue("q").setPriority(9));

    assertThat(lines(queues))
        .contains(
            "caxton_tasks{fleet=\"default\",queue=\"q\",state=\"ready\"} 2.0",
            "caxton_tasks{fleet=\"default\",queue=\"q\",state=\"delayed\"} 1.0",
            "caxton_tasks{fleet=\"default\",queue=\"q\",state=\"dead\"} 0.0",
            "caxton_queue_head_age_seconds{fleet=\"default\",queue=\"q\"} 5.0",
            "caxton_tasks_submitted_total{fleet=\"default\",queue=\"q\"} 3.0",
            "caxton_tasks_granted_total{fleet=\"default\",queue=\"q\"} 0.0");
  }

  @Test
  void shouldCountDiscardedDeadLetters() throws IOException {
    assertThat(lines(queues)).contains("caxton_failed_work_discarded_total{kind=\"task\"} 0.0");
    Command.Builder command = Command.newBuilder();
    command.getRaiseFeatureLevelBuilder().setLevel(FeatureLevel.SAFEGUARDS);
    apply(NOW, command);
    command.clear().getPutQueueBuilder().getQueueBuilder().setName("q").setDeadTasksMax(1);
    apply(NOW, command);
    NewTask.Builder late = NewTask.newBuilder().setQueue("q").setDeadlineWallMillis(NOW + 1);
    submit(NOW, late, late, late);
    command.clear().getSweepBuilder().setItemsMax(10);
    apply(NOW + 2, command);

    assertThat(lines(queues))
        .contains(
            "caxton_failed_work_discarded_total{kind=\"task\"} 2.0",
            "caxton_tasks_discarded_total{fleet=\"default\",queue=\"q\"} 2.0");
  }

  @Test
  void shouldHaveAnEndOfQueues() throws IOException {
    int queuesThere = QueueMetrics.QUEUES_MAX + 20;
    for (int i = 0; i < queuesThere; i++) {
      submit(NOW, NewTask.newBuilder().setQueue(String.format(Locale.ROOT, "q%05d", i)));
    }

    assertThat(lines(queues))
        .contains("caxton_tasks{fleet=\"(others)\",queue=\"(others)\",state=\"ready\"} 20.0")
        .filteredOn(line -> line.startsWith("caxton_tasks_submitted_total{"))
        .hasSize(QueueMetrics.QUEUES_MAX);
  }

  @Test
  void shouldCountAgentsFromZero() throws IOException {
    MultiCollector agents = new AgentMetrics(machine::freeze);
    assertThat(lines(agents))
        .contains("caxton_agents{fleet=\"default\",state=\"lost\"} 0.0")
        .contains("caxton_answers_owed{fleet=\"default\"} 0.0");

    RegisterAgentRequest registration =
        RegisterAgentRequest.newBuilder().setAgentId("a").setLeaseMillis(10_000).build();
    apply(NOW, Command.newBuilder().setRegisterAgent(registration));

    assertThat(lines(agents)).contains("caxton_agents{fleet=\"default\",state=\"running\"} 1.0");
  }

  @Test
  void shouldStartTheSeriesOfRunsAtZeroAndBoundThem() throws IOException {
    RunMetrics runs = new RunMetrics();
    MultiCollector scrape = () -> runs.collect(machine.freeze());
    submit(NOW, NewTask.newBuilder().setQueue("q"));
    assertThat(lines(scrape))
        .contains("caxton_effect_failures_total{fleet=\"default\",queue=\"q\"} 0.0");

    for (int i = 0; i < RunMetrics.UNITS_MAX + 2; i++) {
      Charge keyless = Charge.newBuilder().setUnit("u" + i).setAmount(5).build();
      runs.count(
          new Effect.RunMeasured(
              "default", "q", new RunMeasure.Spent(List.of(keyless), List.of(), true)));
    }
    for (int i = 0; i < RunMetrics.FUNCTIONS_MAX + 2; i++) {
      runs.count(new Effect.RunMeasured("default", "deleted" + i, new RunMeasure.Ended(1_500)));
    }

    assertThat(lines(scrape))
        .contains(
            "caxton_budget_spent_total{fleet=\"default\",queue=\"q\",unit=\"(others)\"} 10.0",
            "caxton_run_duration_seconds_sum{fleet=\"(others)\",queue=\"(others)\"} 4.5");
    assertThat(lines(scrape)).noneMatch(line -> line.contains("deleted"));
  }
}
