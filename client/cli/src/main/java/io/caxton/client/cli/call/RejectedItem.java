package io.caxton.client.cli.call;

import io.caxton.v1.Refusal;

/** Ends a command whose only item in a batch call was rejected. */
public final class RejectedItem extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Refusal refusal;

  public RejectedItem(Refusal refusal) {
    super(refusal.getMessage(), null, false, false);
    this.refusal = refusal;
  }

  public Refusal refusal() {
    return refusal;
  }
}
