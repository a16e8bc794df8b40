package io.caxton.client.agent;

import io.caxton.client.trace.LogContext;
import java.util.Optional;

/** Names the current run in log lines. SLF4J's MDC has the same id under {@code run_id}. */
public final class CurrentRun {
  private CurrentRun() {}

  /** Returns the id of the run whose handler, step or effect is running on this thread. */
  public static Optional<String> id() {
    return Optional.of(LogContext.runId()).filter(id -> !id.isEmpty());
  }
}
