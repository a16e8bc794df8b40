package io.caxton.client.trace;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.util.Arrays;
import java.util.Optional;

/** A try's span in the program's global OpenTelemetry. */
final class OpenTelemetrySpan implements TrySpan {
  /** Older APIs have only {@code get}, after which a program can no longer register its SDK. */
  private static final boolean CAN_PEEK =
      Arrays.stream(GlobalOpenTelemetry.class.getMethods())
          .anyMatch(method -> method.getName().equals("getOrNoop"));

  private final Span span;
  private final Scope scope;

  @SuppressWarnings("MustBeClosedChecker") // In close().
  OpenTelemetrySpan(TracedRun run, Context parent, String kind, String key, int number) {
    OpenTelemetry global = CAN_PEEK ? GlobalOpenTelemetry.getOrNoop() : GlobalOpenTelemetry.get();
    span =
        global
            .getTracer("caxton")
            .spanBuilder(kind + ' ' + key)
            .setParent(parent)
            .setAttribute("caxton.fleet", run.fleet())
            .setAttribute("caxton.function", run.function())
            .setAttribute("caxton.run.id", run.id())
            .setAttribute("caxton.kind", kind)
            .setAttribute("caxton.key", key)
            .setAttribute("caxton.try", number)
            .startSpan();
    scope = parent.with(span).makeCurrent();
  }

  @Override
  public Optional<TraceParent> asParent() {
    return span.getSpanContext().isValid() ? Optional.of(TraceParent.current()) : Optional.empty();
  }

  /** Omits the message, which may quote a payload. */
  @Override
  public void failed(Throwable error) {
    span.setAttribute("error.type", error.getClass().getName());
    span.setStatus(StatusCode.ERROR);
  }

  @Override
  public void interrupted() {
    span.setAttribute("caxton.interrupted", true);
  }

  @Override
  public void close() {
    scope.close();
    span.end();
  }
}
