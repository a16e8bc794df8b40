package io.caxton.client.durable;

import io.caxton.client.agent.OperationFailed;

/** A child run has failed permanently. Unless this is caught, the parent fails too. */
public final class ChildFailed extends OperationFailed {
  private static final long serialVersionUID = 1;

  private final String childId;
  private final String failure;

  ChildFailed(String childId, String failure, Details details) {
    super("child run " + childId + " failed: " + failure, details);
    this.childId = childId;
    this.failure = failure;
  }

  public String childId() {
    return childId;
  }

  public String failure() {
    return failure;
  }
}
