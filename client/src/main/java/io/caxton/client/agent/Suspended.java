package io.caxton.client.agent;

/**
 * Ends a handler whose {@link Run} has to wait. To catch it changes nothing: what the handler gives
 * then does not count.
 */
public final class Suspended extends RuntimeException {
  private static final long serialVersionUID = 1;

  public Suspended(String what) {
    super("waits for " + what, null, false, false);
  }
}
