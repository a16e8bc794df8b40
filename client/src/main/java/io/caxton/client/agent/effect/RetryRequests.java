package io.caxton.client.agent.effect;

import io.caxton.client.QuotaExceeded;
import io.caxton.client.agent.RetryAfter;
import java.time.Duration;
import java.util.Optional;

/** Recognizes the exceptions after which a handler runs again at a given time. */
public final class RetryRequests {
  private static final Duration QUOTA_DELAY = Duration.ofSeconds(5);

  private RetryRequests() {}

  /** A full fleet is not the task's fault, so it costs no attempt. */
  public static Optional<RetryAfter> in(Throwable thrown) {
    return RetryAfter.in(thrown)
        .or(
            () ->
                Causes.of(thrown).stream()
                    .filter(QuotaExceeded.class::isInstance)
                    .map(QuotaExceeded.class::cast)
                    .findFirst()
                    .map(RetryRequests::release));
  }

  private static RetryAfter release(QuotaExceeded full) {
    return RetryAfter.release(full.retryDelay().orElse(QUOTA_DELAY), full.getMessage());
  }
}
