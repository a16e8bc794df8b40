package io.caxton.client.durable;

/** A run was cancelled before it had a result. */
public final class RunCancelled extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String id;

  RunCancelled(String id) {
    super("run " + id + " was cancelled");
    this.id = id;
  }

  public String id() {
    return id;
  }
}
