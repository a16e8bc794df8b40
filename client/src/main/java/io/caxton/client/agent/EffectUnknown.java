package io.caxton.client.agent;

/**
 * Ends an attempt in which an external call may or may not have happened, for example after a
 * timeout. The attempt fails even if the handler catches this exception, and no further effect can
 * start. The next attempt follows the {@link EffectPolicy}, with the same idempotency key.
 */
public final class EffectUnknown extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public EffectUnknown(String message) {
    super(message);
  }

  public EffectUnknown(String message, Throwable cause) {
    super(message, cause);
  }
}
