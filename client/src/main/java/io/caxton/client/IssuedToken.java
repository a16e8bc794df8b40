package io.caxton.client;

import io.caxton.v1.Token;

/** A new API token. The cluster stores only a hash, so the secret cannot be retrieved later. */
public record IssuedToken(String secret, Token token) {
  /** Omits the secret. */
  @Override
  public String toString() {
    return "token " + token.getId() + " of " + token.getIdentity();
  }
}
