package io.caxton.client.agent.effect;

import io.caxton.client.QuotaExceeded;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.codec.UnreadablePayload;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognizes the exceptions after which a handler runs again at a given time. */
public final class RetryRequests {
  private static final Duration QUOTA_DELAY = Duration.ofSeconds(5);
  static final Duration KEY_DELAY = Duration.ofSeconds(2);
  private static final int CAUSES_MAX = 100;

  private RetryRequests() {}

  /** A full fleet is not the task's fault, so it costs no attempt. */
  public static Optional<RetryAfter> in(Throwable thrown) {
    return asksForLater(thrown)
        .map(later -> later instanceof QuotaExceeded full ? release(full) : (RetryAfter) later);
  }

  /** Finds a {@link RetryAfter} or {@link QuotaExceeded}. */
  static Optional<RuntimeException> asksForLater(Throwable thrown) {
    return thrown instanceof FinalFailure
        ? Optional.empty()
        : RetryAfter.in(thrown)
            .or(() -> unreadable(thrown).map(problem -> releaseUnreadable(problem, thrown)))
            .map(RuntimeException.class::cast)
            .or(
                () ->
                    causes(thrown).stream()
                        .filter(QuotaExceeded.class::isInstance)
                        .map(QuotaExceeded.class::cast)
                        .findFirst());
  }

  /** Returns the exception followed by its causes. */
  static List<Throwable> causes(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX).toList();
  }

  static RetryAfter release(QuotaExceeded full) {
    return RetryAfter.release(full.retryDelay().orElse(QUOTA_DELAY), full.getMessage());
  }

  /** Keeps the cause, so that the release can report it. */
  private static RetryAfter releaseUnreadable(String problem, Throwable cause) {
    RetryAfter retry = RetryAfter.release(KEY_DELAY, problem);
    retry.initCause(cause);
    return retry;
  }

  /** The message of an {@link UnreadablePayload} among the causes. */
  public static Optional<String> unreadable(Throwable thrown) {
    return causes(thrown).stream()
        .filter(UnreadablePayload.class::isInstance)
        .map(Throwable::getMessage)
        .findFirst();
  }
}
