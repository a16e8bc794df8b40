package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.CurrentRun;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.StepPolicy;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The spans and the log context of runs, with the real OpenTelemetry SDK. */
@Isolated
class TracingTest extends WorkflowTestBase {
  private final List<SpanData> spans = new CopyOnWriteArrayList<>();

  private final class InMemory implements SpanExporter {
    @Override
    public CompletableResultCode export(Collection<SpanData> ended) {
      spans.addAll(ended);
      return flush();
    }

    @Override
    public CompletableResultCode flush() {
      return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
      return flush();
    }
  }

  @Test
  void shouldEmitOneSpanForEachTryInTheCallersTrace() throws Exception {
    // given a step that ran before the program registered its SDK
    GlobalOpenTelemetry.resetForTest();
    this.<AutoCloseable>closing(GlobalOpenTelemetry::resetForTest);
    serve(CHILD, (run, input) -> run.step("in-child", String.class, () -> input));
    CHILD.submit(client, "").result(PATIENCE);
    OpenTelemetrySdk sdk =
        closing(
            OpenTelemetrySdk.builder()
                .setTracerProvider(
                    SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(new InMemory()))
                        .build())
                .buildAndRegisterGlobal());
    ExecutorService pool = closing(Executors.newSingleThreadExecutor());
    Span caller = sdk.getTracer("test").spanBuilder("caller").startSpan();

    // when
    RunHandle<String> handle =
        Context.root()
            .with(caller)
            .wrapSupplier(() -> start((run, input) -> flow(run, pool)))
            .get();
    assertThat(handle.result(PATIENCE)).isEqualTo(handle.id().repeat(3));
    caller.end();

    // then
    assertThat(tree())
        .containsExactly(
            "step outer > step outer/inner",
            "caller > step outer",
            "caller > step flaky",
            "caller > step flaky",
            "caller > effect pay",
            "caller > look-up pay",
            "caller > step in-child",
            "caller > step pooled",
            "caller > effect clerk");
    assertThat(spans)
        .filteredOn(span -> span.getStatus().getStatusCode() == StatusCode.ERROR)
        .containsExactly(spans.get(2), spans.get(4));
    assertThat(spans.get(3).getAttributes())
        .extracting(Attributes::asMap)
        .isEqualTo(
            Attributes.builder()
                .put("caxton.fleet", "default")
                .put("caxton.function", "flow")
                .put("caxton.run.id", handle.id())
                .put("caxton.kind", "step")
                .put("caxton.key", "flaky")
                .put("caxton.try", 2)
                .put("own", true)
                .build()
                .asMap());
    assertThat(spans.toString()).contains("java.io.IOException").doesNotContain("secret");
    assertThat(pool.submit(CurrentRun::id).get()).isEmpty();
  }

  private String flow(DurableRun run, ExecutorService pool) throws Exception {
    run.step("outer", String.class, () -> run.step("inner", String.class, () -> "secret"));
    String timed =
        run.step(
            "flaky",
            String.class,
            StepPolicy.tries(2, Duration.ZERO).timeout(PATIENCE),
            () -> {
              if (calls.isEmpty()) {
                throw new IOException(note("secret"));
              }
              Span.current().setAttribute("own", true);
              return loggedId();
            });
    run.effect(
        "pay",
        String.class,
        run.askOtherSide(String.class, call -> Optional.of("paid")),
        call -> {
          throw new TimeoutException("secret");
        });
    pool.submit(() -> run.call("child", CHILD, "secret")).get();
    String pooled =
        pool.submit(() -> run.step("pooled", String.class, TracingTest::loggedId)).get();
    run.startEffect("clerk", String.class, call -> "").get();
    replayOnce(run);
    return loggedId() + timed + pooled;
  }

  private static String loggedId() {
    return CurrentRun.id().orElse("none");
  }

  private List<String> tree() {
    Map<String, String> names =
        spans.stream().collect(Collectors.toMap(SpanData::getSpanId, SpanData::getName));
    return spans.stream()
        .filter(span -> !span.getName().equals("caller"))
        .map(span -> names.get(span.getParentSpanId()) + " > " + span.getName())
        .toList();
  }
}
