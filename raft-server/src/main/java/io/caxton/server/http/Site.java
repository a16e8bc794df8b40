package io.caxton.server.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.caxton.server.access.AccessPolicy;
import io.caxton.server.error.RefusedException;
import io.caxton.server.http.call.Changes;
import io.caxton.server.http.call.Endpoints;
import io.caxton.server.http.call.Router;
import io.caxton.v1.ErrorReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All that the port for people serves besides the metrics: calls, their description, console. */
public final class Site implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Site.class);

  private final ApiHandler api;
  private final HealthHandler health;
  private final HttpHandler console = new ConsoleFiles();
  private final BooleanSupplier started;
  private final Endpoints endpoints;
  private Optional<byte[]> description = Optional.empty();

  private Site(Endpoints endpoints, Router router, Changes changes, BooleanSupplier started) {
    this.started = started;
    this.endpoints = endpoints;
    api = new ApiHandler(endpoints, router, changes);
    health = new HealthHandler(endpoints, router, started, true);
  }

  /**
   * Guarded, as nobody should get at it otherwise.
   *
   * @param started whether the node may be called yet
   */
  public static HttpHandler of(
      Endpoints endpoints,
      Router router,
      Changes changes,
      Access access,
      AccessPolicy policy,
      BooleanSupplier started) {
    return new Guard(
        access,
        policy,
        new Site(endpoints, router, changes, started),
        new HealthHandler(endpoints, router, started, false));
  }

  /** Made only when somebody asks for it. */
  private synchronized byte[] description() {
    if (description.isEmpty()) {
      description = Optional.of(OpenApi.of(endpoints).getBytes(StandardCharsets.UTF_8));
    }
    return description.get();
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    try {
      if (HealthHandler.serves(exchange)) {
        health.handle(exchange);
      } else if (!started.getAsBoolean()) {
        Answer.refuse(
            exchange, RefusedException.of(ErrorReason.NOT_READY, "this node is starting"));
      } else if (path.startsWith(ApiHandler.ROOT)) {
        api.handle(exchange);

      } else if (path.equals("/openapi.json")) {
        Answer.send(exchange, 200, "application/json", description());
      } else {
        console.handle(exchange);
      }
    } catch (RuntimeException e) {
      LOG.error("a request failed with an internal server error", e);
      if (exchange.getResponseCode() < 0) {
        Answer.refuse(
            exchange,
            RefusedException.of(
                ErrorReason.INTERNAL, "internal server error; the node's log has the details"));
      }
    }
  }
}
