package io.caxton.server.http.call;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;

/**
 * The client of one HTTP request.
 *
 * @param tls its certificate decides what the client may do
 * @param disconnected completes when the client closes its connection
 * @param warnings tells the client about an input that had no effect
 */
public record Caller(
    Optional<SSLSession> tls, CompletableFuture<Void> disconnected, Consumer<String> warnings) {
  /** For calls that the node makes on its own behalf. */
  public static final Caller NODE =
      new Caller(Optional.empty(), new CompletableFuture<>(), warning -> {});
}
