package io.caxton.client.durable;

import io.caxton.v1.RecordedEffect;
import java.time.Instant;
import java.util.Optional;

/**
 * One entry of a run's history.
 *
 * @param result the stored result as UTF-8 text, which is a reference if the result is in an object
 *     store
 * @param childId the id of the child run, cleanup, question or consumed signal; otherwise empty
 * @param winner the key that won a race; otherwise empty
 */
public record HistoryEntry(
    String key,
    Kind kind,
    State state,
    int tries,
    Optional<Instant> begun,
    Optional<Instant> ended,
    String result,
    String failure,
    String childId,
    String winner) {
  /** UNRECOGNIZED stands for a kind that is newer than this client. */
  public enum Kind {
    EFFECT,
    STEP,
    VALUE,
    SLEEP,
    SIGNAL,
    CHILD,
    QUESTION,
    ANY,
    ALL,
    CLEANUP,
    GROUP,
    BUFFERED_SIGNAL,
    UNRECOGNIZED
  }

  /** UNKNOWN means that an effect may or may not have happened. */
  public enum State {
    RUNNING,
    WAITING,
    DONE,
    FAILED,
    TIMED_OUT,
    CANCELLED,
    UNKNOWN
  }

  static HistoryEntry of(RecordedEffect entry) {
    return new HistoryEntry(
        entry.getKey(),
        Kind.valueOf(entry.getKind().name().replace("ENTRY_KIND_", "")),
        stateOf(entry),
        entry.getTries(),
        time(entry.getBegunWallMillis()),
        time(entry.getEndedWallMillis()),
        entry.getResult().toStringUtf8(),
        entry.getFailure(),
        entry.getChildId(),
        entry.getWinner());
  }

  private static State stateOf(RecordedEffect entry) {
    if (entry.getCancelled()) {
      return State.CANCELLED;
    }
    return switch (entry.getState()) {
      case EFFECT_STATE_BEGUN -> State.RUNNING;
      case EFFECT_STATE_WAITING -> State.WAITING;
      case EFFECT_STATE_DONE -> State.DONE;
      case EFFECT_STATE_FAILED -> entry.getTimedOut() ? State.TIMED_OUT : State.FAILED;
      default -> State.UNKNOWN;
    };
  }

  private static Optional<Instant> time(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }
}
