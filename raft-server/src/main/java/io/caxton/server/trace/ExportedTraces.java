package io.caxton.server.trace;

import io.caxton.state.order.TaskPhase;
import io.caxton.state.result.Effect;
import io.caxton.state.result.Result;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.Task;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.TraceStateBuilder;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigProperties;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Spans through OpenTelemetry's SDK, which reads the variables that begin with OTEL_. Below the
 * span that submitted a task there is {@code submit}, below that a {@code claim} for each attempt,
 * as long as the task waited for it, and below that {@code process}, which ends with the attempt.
 * What the agent makes itself belongs below the claim, too: that span is there while it works.
 */
final class ExportedTraces implements TaskTraces {
  /** Unless the environment says something else. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "otel.service.name", "caxton",
          "otel.exporter.otlp.protocol", "http/protobuf",
          "otel.bsp.schedule.delay", "1000");

  /** Whatever the environment says: metrics are for Prometheus. */
  private static final Map<String, String> FIXED =
      Map.of("otel.metrics.exporter", "none", "otel.logs.exporter", "none");

  private static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");

  private final SpanIds ids = new SpanIds();
  private final OpenTelemetrySdk sdk;
  private final Tracer tracer;

  ExportedTraces(String nodeId) {
    sdk =
        AutoConfiguredOpenTelemetrySdk.builder()
            .disableShutdownHook()
            .addPropertiesSupplier(() -> DEFAULTS)
            .addPropertiesCustomizer(
                config -> {
                  checkProtocol(config);
                  return FIXED;
                })
            .addResourceCustomizer(
                (resource, config) ->
                    resource.toBuilder().put("service.instance.id", nodeId).build())
            .addTracerProviderCustomizer((provider, config) -> provider.setIdGenerator(ids))
            .build()
            .getOpenTelemetrySdk();
    tracer = sdk.getTracer("io.caxton.server");
  }

  /** The SDK's own error for gRPC does not name the setting. */
  private static void checkProtocol(ConfigProperties config) {
    String setting =
        config.getString("otel.exporter.otlp.traces.protocol", "").isEmpty()
            ? "otel.exporter.otlp.protocol"
            : "otel.exporter.otlp.traces.protocol";
    String protocol = config.getString(setting, "");
    if (!protocol.isEmpty() && !protocol.equals("http/protobuf")) {
      throw new IllegalArgumentException(
          setting.toUpperCase(Locale.ROOT).replace('.', '_')
              + "="
              + protocol
              + " is not supported: set it to http/protobuf and use the collector's HTTP port,"
              + " usually 4318");
    }
  }

  @Override
  public void moved(Effect.TaskMoved move) {
    Task before = move.before();
    Task after = move.after();
    if (before.getId().isEmpty()) {
      submitted(after);
    } else if (TaskPhase.isGranted(after) && before.getFence() != after.getFence()) {
      claimed(move);
    } else if (TaskPhase.isGranted(before) && !TaskPhase.isGranted(after)) {
      processed(move);
    } else if (TaskPhase.isFinished(after) && !TaskPhase.isFinished(before)) {
      endedWaiting(move);
    }
  }

  private void submitted(Task task) {
    ids.next(SpanIds.submitted(task));
    begin("submit", SpanKind.PRODUCER, task, callers(task), task.getSubmittedWallMillis())
        .end(task.getSubmittedWallMillis(), TimeUnit.MILLISECONDS);
  }

  private void claimed(Effect.TaskMoved move) {
    Task task = move.after();
    long readyTick =
        Math.max(
            Math.max(task.getNotBeforeTick(), move.before().getGrantedTick()),
            lastFailure(task).map(FailedAttempt::getTick).orElse(0L));
    long since = Math.max(task.getSubmittedWallMillis(), wall(move, readyTick));
    ids.next(SpanIds.claimed(task));
    ofAttempt("claim", task, SpanIds.submitted(task), Math.min(since, granted(move)))
        .end(granted(move), TimeUnit.MILLISECONDS);
  }

  private void processed(Effect.TaskMoved move) {
    Task before = move.before();
    end(ofAttempt("process", before, SpanIds.claimed(before), granted(move)), move);
  }

  /** Cancelled, or out of time, while no agent had it. */
  private void endedWaiting(Effect.TaskMoved move) {
    Task task = move.after();
    SpanContext parent = parent(task, SpanIds.submitted(task));
    end(begin("end", SpanKind.INTERNAL, task, parent, move.wallMillis()), move);
  }

  private static void end(Span span, Effect.TaskMoved move) {
    Task after = move.after();
    lastFailure(after)
        .filter(last -> !lastFailure(move.before()).equals(Optional.of(last)))
        .ifPresent(
            failure -> {
              span.setAttribute(ERROR_TYPE, failure.getCause());
              span.setStatus(StatusCode.ERROR, failure.getMessage());
              span.addEvent(failure.getCause(), move.wallMillis(), TimeUnit.MILLISECONDS);
            });
    span.addEvent(whatBecameOf(after), move.wallMillis(), TimeUnit.MILLISECONDS);
    span.end(move.wallMillis(), TimeUnit.MILLISECONDS);
  }

  private static Optional<FailedAttempt> lastFailure(Task task) {
    int count = task.getFailuresCount();
    return count == 0 ? Optional.empty() : Optional.of(task.getFailures(count - 1));
  }

  private static String whatBecameOf(Task task) {
    return TaskPhase.isFinished(task)
        ? task.getState().name().substring("TASK_STATE_".length()).toLowerCase(Locale.ROOT)
        : "returned";
  }

  private Span ofAttempt(String what, Task task, String parentId, long fromWallMillis) {
    return begin(what, SpanKind.CONSUMER, task, parent(task, parentId), fromWallMillis)
        .setAttribute("messaging.client.id", task.getAgentId())
        .setAttribute("caxton.attempt", task.getAttempt());
  }

  private Span begin(
      String what, SpanKind kind, Task task, SpanContext parent, long fromWallMillis) {
    SpanBuilder span =
        tracer
            .spanBuilder(what + " " + task.getQueue())
            .setParent(Context.root().with(Span.wrap(parent)))
            .setSpanKind(kind)
            .setStartTimestamp(fromWallMillis, TimeUnit.MILLISECONDS)
            .setAttribute("messaging.system", "caxton")
            .setAttribute("messaging.operation.name", what)
            .setAttribute("messaging.destination.name", task.getQueue())
            .setAttribute("messaging.message.id", task.getId());
    return span.startSpan();
  }

  /** As it was submitted: version, trace, span and flags, each of its own length. */
  private static SpanContext callers(Task task) {
    return parent(task, task.getTraceparent().substring(36, 52));
  }

  private static SpanContext parent(Task task, String spanId) {
    String traceparent = task.getTraceparent();
    return SpanContext.createFromRemoteParent(
        traceparent.substring(3, 35),
        spanId,
        TraceFlags.fromHex(traceparent, 53),
        traceState(task));
  }

  private static TraceState traceState(Task task) {
    TraceStateBuilder state = TraceState.builder();
    // The builder puts each new entry first.
    for (String entry : List.of(task.getTracestate().split(",")).reversed()) {
      String[] pair = entry.strip().split("=", 2);
      if (pair.length == 2) {
        state.put(pair[0], pair[1]);
      }
    }
    return state.build();
  }

  private static long granted(Effect.TaskMoved move) {
    return wall(move, move.after().getGrantedTick());
  }

  private static long wall(Effect.TaskMoved move, long tick) {
    return move.wallMillis() - (move.tick() - tick);
  }

  @Override
  public Result handOver(Result result) {
    if (result.grantedTasks().stream().allMatch(task -> task.getTraceparent().isEmpty())) {
      return result;
    }
    return new Result(
        result.position(),
        result.replayed(),
        result.reply(),
        result.grantedTasks().stream().map(ExportedTraces::belowItsClaim).toList(),
        result.deliveredStreams(),
        result.effects());
  }

  private static Task belowItsClaim(Task task) {
    if (task.getTraceparent().isEmpty()) {
      return task;
    }
    StringBuilder parent = new StringBuilder(task.getTraceparent());
    return task.toBuilder()
        .setTraceparent(parent.replace(36, 52, SpanIds.claimed(task)).toString())
        .build();
  }

  /** Sends what waits. */
  @Override
  public void close() {
    sdk.close();
  }
}
