package io.caxton.client.durable;

import io.caxton.client.agent.FinalFailure;

/**
 * A signal was consumed, but its payload cannot be decoded. Catch this to wait for another signal
 * under a new key.
 */
public final class InvalidSignal extends FinalFailure {
  private static final long serialVersionUID = 1;

  InvalidSignal(String key, FinalFailure problem) {
    super(
        "the wait '"
            + key
            + "' failed; to wait again, fork the run from that key: "
            + problem.getMessage(),
        problem.getCause());
  }
}
