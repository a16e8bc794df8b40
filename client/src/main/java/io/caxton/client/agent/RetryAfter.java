package io.caxton.client.agent;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Thrown by a task or message handler that knows when to try again, for example from an HTTP
 * Retry-After header. The delay replaces the usual backoff. It is also recognized as the cause of
 * another exception, unless that exception is a {@link FinalFailure}.
 *
 * <p>A message waits for at most one hour, and a longer delay is shortened with a warning.
 */
public final class RetryAfter extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Duration DELAY_MAX = Duration.ofDays(365);
  private static final int CAUSES_MAX = 10;

  private final Duration delay;
  private final boolean charged;

  private RetryAfter(Duration delay, String reason, boolean charged) {
    super(Objects.requireNonNull(reason, "reason"));
    if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
      throw new IllegalArgumentException(
          "the retry delay is " + delay + ", but must be between 0 and 365 days");
    }
    this.delay = delay;
    this.charged = charged;
  }

  /** Fails the attempt and records the reason. If it was the last attempt, the task is DEAD. */
  public static RetryAfter failure(Duration delay, String reason) {
    return new RetryAfter(delay, reason, true);
  }

  /** Returns the task or message without using up an attempt. The reason is not stored. */
  public static RetryAfter release(Duration delay, String reason) {
    return new RetryAfter(delay, reason, false);
  }

  /** Finds the request in an exception or among its causes. */
  public static Optional<RetryAfter> in(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .filter(RetryAfter.class::isInstance)
        .map(RetryAfter.class::cast)
        .findFirst();
  }

  public Duration delay() {
    return delay;
  }

  /** Whether the attempt counts against the retry limit. */
  public boolean charged() {
    return charged;
  }

  /** Returns only the reason, because this text is recorded with the task. */
  @Override
  public String toString() {
    return getMessage();
  }
}
