package io.caxton.client.durable;

import io.caxton.client.agent.effect.LiveRun;
import java.util.function.Supplier;

/**
 * Unwinds a handler whose run is suspended or whose attempt has ended. As an Error, it passes
 * {@code catch (Exception e)}.
 */
final class HandlerExit extends Error {
  private static final long serialVersionUID = 1;

  private HandlerExit(RuntimeException reason) {
    super(
        "Caxton is ending this call of the handler; do not catch this error", reason, false, false);
  }

  /** Runs one operation. Only recorded outcomes reach the handler as exceptions. */
  static <T> T guard(LiveRun run, Supplier<T> operation) {
    try {
      run.requireActive();
      return operation.get();
    } catch (RuntimeException thrown) {
      if (run.mustLeaveHandler()) {
        throw new HandlerExit(thrown);
      }
      throw thrown;
    }
  }

  static void guardAction(LiveRun run, Runnable operation) {
    guard(
        run,
        () -> {
          operation.run();
          return null;
        });
  }
}
