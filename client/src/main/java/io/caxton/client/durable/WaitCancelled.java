package io.caxton.client.durable;

import io.caxton.client.agent.FinalFailure;

/** The child, question, sleep, signal or step that the handler waited for was cancelled. */
public final class WaitCancelled extends FinalFailure {
  private static final long serialVersionUID = 1;

  WaitCancelled(String key) {
    super("'" + key + "' was cancelled");
  }
}
