package io.caxton.client.trace;

/**
 * The trace that the calling thread is in, as the program's own OpenTelemetry knows it. A program
 * without OpenTelemetry is never in one.
 */
public interface CurrentTrace {
  /** Until it is closed, by the same thread. */
  interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  /** Of this program. */
  CurrentTrace OF_PROGRAM = find();

  private static CurrentTrace find() {
    try {
      Class.forName("io.opentelemetry.api.trace.Span");
      return new OpenTelemetryTrace();
    } catch (ClassNotFoundException | LinkageError none) {
      return new NoTrace();
    }
  }

  /** As W3C trace context writes it; empty if the thread is in none. */
  String traceparent();

  /** The thread goes on in this one; in none if it is empty. */
  Scope enter(String traceparent);

  /** The same with the vendor entries of the trace. */
  default Scope enter(String traceparent, String tracestate) {
    return enter(traceparent);
  }

  /** The W3C tracestate of the thread's trace; empty if there is none. */
  default String tracestate() {
    return "";
  }

  /** The work, for another thread: it runs in the trace that this one is in now. */
  default Runnable carry(Runnable work) {
    String traceparent = traceparent();
    String tracestate = tracestate();
    return () -> {
      try (Scope trace = enter(traceparent, tracestate)) {
        work.run();
      }
    };
  }

  /**
   * Starts a span below the thread's own, or below {@code outer} if the thread is not in its trace.
   */
  default TrySpan startTry(TracedRun run, TraceParent outer, String kind, String key, int number) {
    return TrySpan.NONE;
  }

  /** Without OpenTelemetry. */
  final class NoTrace implements CurrentTrace {
    private static final Scope NOTHING = () -> {};

    @Override
    public String traceparent() {
      return "";
    }

    @Override
    public Scope enter(String traceparent) {
      return NOTHING;
    }
  }
}
