package io.caxton.client.agent.state;

import io.caxton.client.agent.Run;
import io.caxton.v1.Message;

/** A {@link MessageHandler} that is given the message's {@link Run}. */
@FunctionalInterface
public interface RunMessageHandler<S> {
  /** While it waits, later messages of the same conversation do; all others go on. */
  Step handle(S state, Message message, Run run) throws Exception;
}
