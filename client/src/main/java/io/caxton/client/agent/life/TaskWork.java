package io.caxton.client.agent.life;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.TaskHandler;
import java.util.Objects;

/** What an agent does besides keeping its lease. */
@FunctionalInterface
public interface TaskWork {
  /** Does a granted task and says how it ended; called on the task's own thread. */
  HandlerOutcome on(RunningTask run) throws Exception;

  /** The agent closes: no handler runs any more, and it is about to leave. */
  default void beforeLeaving() {}

  /** The handler's result is reported by the agent; none is an empty one. */
  static TaskWork handling(TaskHandler handler) {
    return run ->
        new HandlerOutcome.Completed(
            run.references()
                .slim(
                    Objects.requireNonNullElse(
                        run.handling(() -> handler.handle(run)), ByteString.EMPTY)));
  }
}
