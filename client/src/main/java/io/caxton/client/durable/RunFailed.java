package io.caxton.client.durable;

/** A run has failed permanently, and its task is in the dead-letter queue. */
public final class RunFailed extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String id;
  private final String failure;

  RunFailed(String id, String failure) {
    super("run " + id + " failed: " + failure);
    this.id = id;
    this.failure = failure;
  }

  public String id() {
    return id;
  }

  public String failure() {
    return failure;
  }
}
