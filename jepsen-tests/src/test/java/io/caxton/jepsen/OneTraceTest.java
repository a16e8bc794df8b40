package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.jepsen.host.Children;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.trace.ChargingAgent;
import io.caxton.jepsen.trace.Collector;
import io.caxton.jepsen.trace.Collector.Span;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.NewTask;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a collector sees of a task whose first agent is killed. */
@Tag("operations")
@Tag("long")
class OneTraceTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldTellAWholeLifeInOneTrace() throws Exception {
    // given a cluster and two programs that know a collector
    Collector collector = clusters.closing(new Collector());
    TestCluster cluster = clusters.of(3);
    cluster
        .nodes()
        .forEach(node -> node.environment("OTEL_EXPORTER_OTLP_ENDPOINT", collector.endpoint()));
    cluster.start();
    await().until(() -> level(cluster) == FeatureLevel.NEWEST);
    CaxtonClient client = clusters.closing(cluster.client());
    OpenTelemetrySdk telemetry = clusters.closing(ChargingAgent.telemetry(collector.endpoint()));

    // when a task is submitted within a span, and the first agent is killed at work
    io.opentelemetry.api.trace.Span order =
        telemetry.getTracer("shop").spanBuilder("order").startSpan();
    try (Scope within = order.makeCurrent()) {
      client.tasks().submit(NewTask.newBuilder().setId("x").setQueue("orders").build()).join();
    }
    order.end();
    Process first = firstAgent(cluster.clientAddresses().getFirst(), collector.endpoint());
    await().until(() -> collector.spans().stream().anyMatch(s -> s.name().equals("charge 1")));
    first.destroyForcibly();
    try (Agent second = new ChargingAgent(telemetry).start(client, "second")) {
      client.tasks().await("x", Duration.ofSeconds(30)).join();
    }

    // then all of it is there, once, and each below what it follows from
    await().until(() -> collector.spans().size() >= 8);
    List<Span> spans = collector.spans();
    assertThat(spans)
        .extracting(span -> parent(spans, span) + " > " + span.name() + " " + span.events())
        .containsExactlyInAnyOrder(
            " > order []",
            "order > submit orders []",
            "submit orders > claim orders []",
            "claim orders > charge 1 []",
            "claim orders > process orders [agent_lost, returned]",
            "submit orders > claim orders []",
            "claim orders > charge 2 []",
            "claim orders > process orders [completed]");
    assertThat(spans).extracting(Span::traceId).containsOnly(order.getSpanContext().getTraceId());
    assertThat(spans).extracting(Span::id).doesNotHaveDuplicates();
  }

  @Test
  void shouldContinueATraceInTheStepsAndChildrenOfAWorkflow() throws Exception {
    CaxtonClient client = clusters.closing(clusters.of(1).start().client());
    Workflow<Integer, String> nested = Workflow.of("nested", Integer.class, String.class);
    clusters.closing(
        Worker.builder(client)
            .handle(
                nested,
                (run, depth) ->
                    depth > 0
                        ? run.call("child", nested, depth - 1)
                        : run.startStep(
                                "trace",
                                String.class,
                                () ->
                                    io.opentelemetry.api.trace.Span.current()
                                        .getSpanContext()
                                        .getTraceId())
                            .get())
            .start());
    io.opentelemetry.api.trace.Span order =
        io.opentelemetry.api.trace.Span.wrap(
            SpanContext.create(
                "a".repeat(32), "b".repeat(16), TraceFlags.getSampled(), TraceState.getDefault()));

    try (Scope within = order.makeCurrent()) {
      assertThat(nested.submit(client, 2).result(Duration.ofSeconds(30))).isEqualTo("a".repeat(32));
    }
  }

  private static int level(TestCluster cluster) {
    return cluster
        .awaitLeader()
        .raw()
        .cluster()
        .getNode(GetNodeRequest.getDefaultInstance())
        .getFeatureLevel();
  }

  private static String parent(List<Span> spans, Span span) {
    Map<String, String> names = spans.stream().collect(Collectors.toMap(Span::id, Span::name));
    return span.parentId().isEmpty() ? "" : names.getOrDefault(span.parentId(), "nothing");
  }

  private Process firstAgent(String address, String endpoint) throws IOException {
    return Children.adopt(
        new ProcessBuilder(QuickJava.command(ChargingAgent.class.getName(), address, endpoint))
            .redirectErrorStream(true)
            .redirectOutput(Redirect.to(clusters.folder().resolve("agent.log").toFile()))
            .start());
  }
}
