package io.caxton.client;

import io.caxton.client.failure.CallFailure;

/** The call had no effect and will have none. */
public sealed class DefiniteFailure extends CaxtonException permits QuotaExceeded {
  private static final long serialVersionUID = 1;

  DefiniteFailure(CallFailure failure) {
    super(failure, failure.text());
  }

  @Override
  public boolean definite() {
    return true;
  }
}
