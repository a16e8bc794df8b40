package io.caxton.client.failure;

/** What to do after one failed try. */
public enum Retry {
  /** The failure is the answer. */
  NO,
  /** This node does not lead, or cannot be reached: find out who leads. */
  FIND_LEADER,
  /** The same node or the one that leads by now, without a pause: the try took long enough. */
  AGAIN,
  /** After a short pause, or the one that the server asks for. */
  AFTER_PAUSE;

  public static Retry after(CallFailure failure) {
    return switch (failure.cause()) {
      case CONNECTION -> FIND_LEADER;
      case TIMEOUT -> AGAIN;
      case FAULT -> AFTER_PAUSE;
      case PROTOCOL -> NO;
      case REFUSED ->
          switch (Reasons.rule(failure.reason()).getRetry()) {
            case FIND_LEADER -> FIND_LEADER;
            case AFTER_PAUSE -> AFTER_PAUSE;
            case NEVER, UNRECOGNIZED -> NO;
          };
    };
  }
}
