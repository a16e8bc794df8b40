package io.caxton.client;

import io.caxton.client.failure.CallFailure;

/**
 * A fleet's quota rejected the call, with the reason QUOTA_EXCEEDED or RATE_LIMITED. If a handler
 * or a step throws this exception, its task is retried later without using an attempt.
 */
public final class QuotaExceeded extends DefiniteFailure {
  private static final long serialVersionUID = 1;

  QuotaExceeded(CallFailure failure) {
    super(failure);
  }

  public String fleet() {
    return details().getOrDefault("fleet", "");
  }

  /** One of {@code stored_bytes}, {@code waiting_tasks} and {@code requests_per_second}. */
  public String quota() {
    return details().getOrDefault("quota", "");
  }

  public long usage() {
    return Long.parseLong(details().getOrDefault("usage", "0"));
  }

  public long limit() {
    return Long.parseLong(details().getOrDefault("limit", "0"));
  }
}
