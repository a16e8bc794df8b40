package io.caxton.state.limit;

/** The idempotency keys of the HTTP gateway. A key has a stored outcome or a session of its own. */
public final class IdempotencyKeys {
  /** The names of such sessions begin with this. */
  public static final String PREFIX = "Idempotency-Key: ";

  /** From level 8 on, this many of them do not count against the limit of sessions. */
  public static final int SESSIONS_MAX = 160_000;

  /** From level 10 on, this many keys can be stored without a session. */
  public static final int OUTCOMES_MAX = 600_000;

  private IdempotencyKeys() {}
}
