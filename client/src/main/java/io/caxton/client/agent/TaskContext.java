package io.caxton.client.agent;

import com.google.protobuf.ByteString;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.Label;
import java.time.Duration;
import java.util.List;

/** The task that a handler works on. */
public interface TaskContext {
  String taskId();

  String queue();

  /** From 1. */
  int attempt();

  /** The position of the grant; only rises. Hand it to outside systems that can check it. */
  long fence();

  ByteString payload();

  List<Label> labels();

  /** The task's ordering key; empty if it has none, or if the server is too old to send it. */
  default String orderingKey() {
    return "";
  }

  /** The task's fairness key, which names its tenant; empty if it has none. */
  default String fairnessKey() {
    return "";
  }

  /**
   * Writes one document atomically with the task's result, if the handler returns normally. A later
   * call replaces the write. If the write's condition does not hold, the attempt fails.
   */
  default void writeOnCompletion(DocumentWrite document) {
    throw new UnsupportedOperationException(
        "writeOnCompletion() is available only on a TaskContext that an Agent passed to its"
            + " handler");
  }

  /** How far an earlier attempt said it was; empty if none did. */
  String progress();

  /** The task that this one undoes, if it is a compensation; else empty. */
  String compensatesTaskId();

  /**
   * The trace that the task belongs to, as W3C trace context writes it; empty if it has none. A
   * program with OpenTelemetry need not look at it: the handler runs in that trace.
   */
  default String traceparent() {
    return "";
  }

  /** The W3C tracestate that accompanies {@link #traceparent}; empty if there is none. */
  default String tracestate() {
    return "";
  }

  /**
   * How long the handler may go on unless the lease is extended further, which happens by itself.
   * Zero when it must have stopped.
   */
  Duration timeLeft();

  /** True when the handler must stop; it is also interrupted. */
  boolean cancelled();

  /**
   * Why the handler must stop: true if somebody cancelled the task, so that nobody goes on with it;
   * false if only this agent lost it, or need not stop. Asks the cluster.
   */
  boolean taskCancelled();

  /**
   * Asks for a lease of this length from now, beyond the automatic extensions, and waits for the
   * answer. False: the grant is gone, or the cluster did not answer; the handler must be ready to
   * stop.
   */
  boolean extend(Duration lease);

  /**
   * The same, and says how far the handler is: shown with the task, and handed to the next attempt
   * if this one does not end it.
   *
   * @param progress at most 1 KiB; empty leaves what was said before
   */
  boolean extend(Duration lease, String progress);

  /** For recorded effects, questions, sub-tasks and progress. */
  default Run recorded() {
    throw new UnsupportedOperationException(
        "run() is available only on a TaskContext that an Agent passed to its handler");
  }
}
