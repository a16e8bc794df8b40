package io.caxton.server.http;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.caxton.server.error.RefusedException;
import io.caxton.server.http.call.Caller;
import io.caxton.server.http.call.Endpoint;
import io.caxton.server.http.call.Endpoints;
import io.caxton.server.http.call.Router;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.ServiceHealth;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/** For load balancers: 200 or 503, of the node at /health and of one service at /health/NAME. */
final class HealthHandler implements HttpHandler {
  static final String ROOT = "/health";

  private final Endpoints endpoints;
  private final Router router;
  private final BooleanSupplier started;

  /** Causes name nodes and directories, which anonymous callers must not learn. */
  private final boolean showsCauses;

  HealthHandler(Endpoints endpoints, Router router, BooleanSupplier started, boolean showsCauses) {
    this.endpoints = endpoints;
    this.router = router;
    this.started = started;
    this.showsCauses = showsCauses;
  }

  static boolean serves(HttpExchange exchange) {
    return exchange.getRequestURI().getPath().startsWith(ROOT);
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    String asked = exchange.getRequestURI().getPath().substring(ROOT.length()).replace("/", "");
    if (asked.equals("live")) {
      // Restarting a node that waits for its peers or replays its log would not help it.
      Answer.json(exchange, 200, "{}\n");
      return;
    }
    if (!started.getAsBoolean()) {
      Answer.refuse(exchange, RefusedException.of(ErrorReason.NOT_READY, "this node is starting"));
      return;
    }
    Endpoint getNode = endpoints.find("cluster/get-node").orElseThrow();
    try {
      answer(
          exchange,
          asked,
          (GetNodeResponse) router.ask(getNode, GetNodeRequest.getDefaultInstance(), Caller.NODE));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void answer(HttpExchange exchange, String asked, GetNodeResponse node)
      throws IOException {
    JsonObject services = new JsonObject();
    boolean serving = node.getReady();
    for (ServiceHealth one : node.getHealthList()) {
      String cause = showsCauses ? one.getCause() : "not serving";
      services.addProperty(one.getService(), one.getServing() ? "serving" : cause);
      if (one.getService().equals(asked)) {
        serving = one.getServing();
      }
    }
    if (asked.isEmpty() || asked.equals("ready") || services.has(asked)) {
      Answer.json(exchange, serving ? 200 : 503, services + "\n");
    } else {
      Answer.refuse(
          exchange,
          404,
          ErrorReason.NOT_FOUND,
          "there is no health check named \"" + asked + "\"",
          "Request "
              + ROOT
              + ", or add one of these names to that path: live, ready, "
              + String.join(", ", services.keySet())
              + ".");
    }
  }
}
