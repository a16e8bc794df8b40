package io.caxton.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Encrypts the connections, with files in PEM. They are read again when they change: connections
 * from then on use what is new, and what cannot be used is logged and left.
 *
 * @param trusted the certificates that a server's certificate must lead to; empty: the JVM's own
 * @param own this client's certificate chain, if the servers ask for one
 * @param ownKey its private key
 */
public record TlsFiles(Optional<Path> trusted, Optional<Path> own, Optional<Path> ownKey) {
  public TlsFiles {
    if (own.isPresent() != ownKey.isPresent()) {
      throw new IllegalArgumentException(
          "the client certificate and its private key must both be set, or both be omitted");
    }
  }

  /** Trusts the JVM's certificate authorities and presents no client certificate. */
  public static TlsFiles systemTrust() {
    return new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Checks the servers by these certificates and shows none of its own. */
  public static TlsFiles trusting(Path certificates) {
    return new TlsFiles(Optional.of(certificates), Optional.empty(), Optional.empty());
  }
}
