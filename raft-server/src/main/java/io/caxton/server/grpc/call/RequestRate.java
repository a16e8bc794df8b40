package io.caxton.server.grpc.call;

import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Refusal;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A token bucket for one fleet on one node. It holds one second's worth of requests. Thread-safe.
 */
final class RequestRate {
  private static final double NANOS_PER_SECOND = 1e9;

  /** Keeps rejected clients from becoming a load of their own. */
  private static final long RETRY_MILLIS_MIN = 100;

  private final String fleet;
  private final LongSupplier nanoTime;
  private double spent;
  private long refilledNanos;

  RequestRate(String fleet, LongSupplier nanoTime) {
    this.fleet = fleet;
    this.nanoTime = nanoTime;
    refilledNanos = nanoTime.getAsLong();
  }

  /** Counts a request, or returns its rejection. A limit of 0 means unlimited. */
  synchronized Optional<Refusal> take(int limit) {
    if (limit == 0) {
      return Optional.empty();
    }
    long now = nanoTime.getAsLong();
    spent = Math.max(0, Math.min(spent, limit) - (now - refilledNanos) / NANOS_PER_SECOND * limit);
    refilledNanos = now;
    if (spent + 1 <= limit) {
      spent++;
      return Optional.empty();
    }
    long millis = Math.max(RETRY_MILLIS_MIN, (long) Math.ceil((spent + 1 - limit) * 1_000 / limit));
    return Optional.of(
        Refusals.of(
            ErrorReason.RATE_LIMITED,
            "fleet \"%s\" would exceed its requests_per_second quota: it uses %d of %d. Retry in %d ms, send larger batches, or ask an operator to raise the quota"
                .formatted(fleet, limit, limit, millis),
            "fleet",
            fleet,
            "limit",
            Integer.toString(limit),
            "quota",
            "requests_per_second",
            "retry_millis",
            Long.toString(millis),
            "usage",
            Integer.toString(limit)));
  }
}
