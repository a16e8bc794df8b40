package io.caxton.client.trace;

import io.caxton.text.Tracestate;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.Map;
import java.util.StringJoiner;

/** Of a program that has OpenTelemetry's API. */
final class OpenTelemetryTrace implements CurrentTrace {
  private static final TextMapGetter<Map<String, String>> HEADERS =
      new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(Map<String, String> headers) {
          return headers.keySet();
        }

        @Override
        public String get(Map<String, String> headers, String key) {
          return headers.get(key);
        }
      };

  @Override
  public String traceparent() {
    SpanContext span = Span.current().getSpanContext();
    return span.isValid()
        ? "00-" + span.getTraceId() + "-" + span.getSpanId() + "-" + span.getTraceFlags().asHex()
        : "";
  }

  @Override
  public String tracestate() {
    StringJoiner entries = new StringJoiner(",");
    Span.current()
        .getSpanContext()
        .getTraceState()
        .forEach((key, value) -> entries.add(key + "=" + value));
    return Tracestate.fit(entries.toString());
  }

  @Override
  public Scope enter(String traceparent) {
    return enter(traceparent, "");
  }

  @Override
  @SuppressWarnings("MustBeClosedChecker") // By whoever enters it.
  public Scope enter(String traceparent, String tracestate) {
    return extract(Context.root(), traceparent, tracestate).makeCurrent()::close;
  }

  private static Context extract(Context base, String traceparent, String tracestate) {
    return W3CTraceContextPropagator.getInstance()
        .extract(base, Map.of("traceparent", traceparent, "tracestate", tracestate), HEADERS);
  }

  /** Carries the span itself, so that the work can add attributes to it. */
  @Override
  public Runnable carry(Runnable work) {
    return Context.current().wrap(work);
  }

  @Override
  public TrySpan startTry(TracedRun run, TraceParent outer, String kind, String key, int number) {
    Context parent =
        outer.isLost()
            ? extract(Context.current(), outer.traceparent(), outer.tracestate())
            : Context.current();
    return new OpenTelemetrySpan(run, parent, kind, key, number);
  }
}
