package io.caxton.client.agent;

import java.util.OptionalInt;

/**
 * The recorded failure of a step, effect or child run. It is the same in every pass of a handler,
 * so the handler can branch on it. The cause is rebuilt from the original's class and message.
 */
public abstract class OperationFailed extends FinalFailure {
  private static final long serialVersionUID = 1;

  /** What the history keeps of the original exception. */
  public record Details(String type, OptionalInt status, String traceback, Throwable cause) {}

  private final String type;
  private final int status;
  private final String traceback;

  protected OperationFailed(String message, Details details) {
    super(message, details.cause());
    type = details.type();
    status = details.status().orElse(0);
    traceback = details.traceback();
  }

  OperationFailed(String message) {
    super(message);
    type = "";
    status = 0;
    traceback = "";
  }

  /** The simple class name of the original exception, or empty if there was none. */
  public final String type() {
    return type;
  }

  /** The HTTP or gRPC status that the original exception carried. */
  public final OptionalInt status() {
    return status == 0 ? OptionalInt.empty() : OptionalInt.of(status);
  }

  /** The stack trace of the original exception, or empty if none was recorded. */
  public final String traceback() {
    return traceback;
  }
}
