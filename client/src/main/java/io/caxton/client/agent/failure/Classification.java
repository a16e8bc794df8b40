package io.caxton.client.agent.failure;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What an exception says about a call.
 *
 * @param status an HTTP status (100 to 599) or a gRPC status (1 to 16)
 * @param retryAfter how long the service asked the caller to wait
 */
public record Classification(
    Kind kind, OptionalInt status, Optional<Duration> retryAfter, boolean isTransient) {
  static Classification of(Kind kind, boolean isTransient) {
    return new Classification(kind, OptionalInt.empty(), Optional.empty(), isTransient);
  }

  static Classification ofStatus(int status, String message) {
    Classification found =
        switch (status) {
          // CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE, and gateways that lost the response.
          case 1, 4, 14, 499, 502, 504, 520, 522, 524, 598, 599 -> of(Kind.UNKNOWN, true);
          // RESOURCE_EXHAUSTED. The gRPC client may have discarded a successful response.
          case 8 ->
              message.contains("exceeds maximum size")
                  ? of(Kind.SUSPECT, false)
                  : of(Kind.FAILED, true);
          // ABORTED, and services that are busy or unreachable.
          case 10, 408, 425, 429, 503, 521, 523, 529 -> of(Kind.FAILED, true);
          // UNKNOWN and INTERNAL.
          case 2, 13 -> of(Kind.SUSPECT, true);
          // DATA_LOSS, and responses that can follow a success.
          case 15, 302, 303 -> of(Kind.SUSPECT, false);
          case 501, 505 -> of(Kind.FAILED, false);
          default ->
              status >= 500 || status / 100 == 2
                  ? of(Kind.SUSPECT, status >= 500)
                  // AWS throttles with status 400.
                  : of(
                      Kind.FAILED,
                      message.contains("Throttl") || message.contains("ThroughputExceeded"));
        };
    return found.withStatus(OptionalInt.of(status));
  }

  Classification withStatus(OptionalInt code) {
    return new Classification(kind, code, retryAfter, isTransient);
  }

  Classification withDelay(Optional<Duration> delay) {
    return new Classification(kind, status, delay, isTransient || delay.isPresent());
  }
}
