package io.caxton.state.limit;

/** The sessions that the HTTP gateway opens, one for each idempotency key. */
public final class IdempotencyKeys {
  /** Their names begin with this. */
  public static final String PREFIX = "Idempotency-Key: ";

  /** From level 8 on, this many of them do not count against the limit of sessions. */
  public static final int SESSIONS_MAX = 160_000;

  private IdempotencyKeys() {}
}
