package io.caxton.client.trace;

import io.caxton.v1.NewTask;

/** The W3C headers of the span that work belongs below. They are empty if there is none. */
public record TraceParent(String traceparent, String tracestate) {
  private static final int TRACE_ID_END = 35;

  static TraceParent current() {
    return new TraceParent(
        CurrentTrace.OF_PROGRAM.traceparent(), CurrentTrace.OF_PROGRAM.tracestate());
  }

  /** Whether the calling thread is outside this trace, as a thread that a handler starts is. */
  boolean isLost() {
    return !traceparent.isEmpty()
        && !traceparent.regionMatches(0, CurrentTrace.OF_PROGRAM.traceparent(), 0, TRACE_ID_END);
  }

  /** Puts a child into this trace, even without OpenTelemetry, unless it or its thread has one. */
  public NewTask passTo(NewTask child) {
    NewTask traced = Traced.task(child);
    return traced.getTraceparent().isEmpty() && !traceparent.isEmpty()
        ? child.toBuilder().setTraceparent(traceparent).setTracestate(tracestate).build()
        : traced;
  }
}
