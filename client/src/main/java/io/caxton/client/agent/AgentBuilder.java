package io.caxton.client.agent;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.life.TaskWork;
import io.caxton.v1.WorkerDeclaration;

/** Builds an {@link Agent}. Id and handler are needed. */
public final class AgentBuilder extends AgentOptions<AgentBuilder> {
  private TaskHandler handler;

  AgentBuilder(CaxtonClient client) {
    super(client);
  }

  @Override
  AgentBuilder self() {
    return this;
  }

  /**
   * Declares that the agent serves a durable function, with its version and options. A Worker does
   * this.
   */
  public AgentBuilder declare(WorkerDeclaration worker) {
    registration.setWorker(worker);
    return this;
  }

  public AgentBuilder handler(TaskHandler taskHandler) {
    handler = taskHandler;
    return this;
  }

  /**
   * Registers the agent under a new epoch, waits for the answer, and starts to take tasks.
   *
   * @throws io.caxton.client.CaxtonException if it could not be registered
   */
  public Agent start() {
    if (handler == null) {
      throw new IllegalArgumentException(
          "agent " + id() + " needs a handler; call handler(...) before start()");
    }
    return new Agent(config(true), TaskWork.handling(handler));
  }
}
