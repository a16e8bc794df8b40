package io.caxton.client.durable;

/** The code of a {@link Workflow}. It runs again from its first line after every wait or crash. */
@FunctionalInterface
public interface WorkflowHandler<I, O> {
  /**
   * An exception fails the attempt, and a {@link io.caxton.client.agent.FinalFailure} fails the
   * run.
   */
  O handle(DurableRun run, I input) throws Exception;
}
