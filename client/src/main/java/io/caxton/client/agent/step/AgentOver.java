package io.caxton.client.agent.step;

/** The agent's epoch ended while a step was under way. */
public final class AgentOver extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean beforeStep;

  AgentOver() {
    this(false);
  }

  AgentOver(boolean beforeStep) {
    super("the agent has stopped", null, false, false);
    this.beforeStep = beforeStep;
  }

  /** True if the step surely does not count. */
  public boolean isBeforeStep() {
    return beforeStep;
  }
}
