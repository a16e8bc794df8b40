package io.caxton.server.trace;

import io.caxton.state.result.Effect;
import io.caxton.state.result.Result;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.slf4j.LoggerFactory;

/**
 * The cluster's own spans in the traces of its tasks. The leader makes them of the effects of what
 * it proposed, so that none is made twice; those of its last second are lost if it crashes.
 */
public interface TaskTraces extends AutoCloseable {
  /** Makes no spans: what agents do hangs directly below the span that submitted the task. */
  TaskTraces NONE =
      new TaskTraces() {
        @Override
        public void moved(Effect.TaskMoved move) {}

        @Override
        public Result handOver(Result result) {
          return result;
        }

        @Override
        public void close() {}
      };

  /** Any one of these variables turns the export on. */
  List<String> SWITCHES =
      List.of(
          "OTEL_EXPORTER_OTLP_ENDPOINT",
          "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT",
          "OTEL_TRACES_EXPORTER");

  /**
   * As the environment says; OpenTelemetry is not even loaded unless it is asked for. A node serves
   * also if it refuses what it is told.
   */
  static TaskTraces of(Map<String, String> environment, String nodeId) {
    boolean off =
        "true".equalsIgnoreCase(environment.get("OTEL_SDK_DISABLED"))
            || "none".equals(environment.get("OTEL_TRACES_EXPORTER"));
    if (off || SWITCHES.stream().noneMatch(environment::containsKey)) {
      return NONE;
    }
    try {
      return new ExportedTraces(nodeId);
    } catch (RuntimeException | LinkageError e) {
      StringJoiner causes = new StringJoiner(": ");
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        causes.add(cause.getMessage());
      }
      LoggerFactory.getLogger(TaskTraces.class)
          .warn("no traces are exported because OpenTelemetry could not be configured: {}", causes);
      return NONE;
    }
  }

  /** Something became of a task that belongs to a trace; any thread. */
  void moved(Effect.TaskMoved move);

  /** The result with granted tasks that name the span which the agent's own ones belong below. */
  Result handOver(Result result);

  @Override
  void close();
}
