package io.caxton.server.http.call;

import io.caxton.server.access.Principal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;

/**
 * The client of one HTTP request.
 *
 * @param tls its certificate decides what the client may do while access control is off
 * @param disconnected completes when the client closes its connection
 * @param warnings tells the client about an input that had no effect
 */
public record Caller(
    Principal principal,
    Optional<SSLSession> tls,
    CompletableFuture<Void> disconnected,
    Consumer<String> warnings) {
  /** For calls that the node makes on its own behalf. */
  public static final Caller NODE =
      new Caller(Principal.INTERNAL, Optional.empty(), new CompletableFuture<>(), warning -> {});

  /** Empty for an anonymous client. */
  String identity() {
    return principal.name();
  }
}
