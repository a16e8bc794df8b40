package io.caxton.client.agent.effect;

/** Ends an operation without an outcome, because nothing in this invocation would read it. */
final class Dropped extends RuntimeException {
  private static final long serialVersionUID = 1;

  Dropped() {
    super(null, null, false, false);
  }
}
