package io.caxton.server.http;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.caxton.server.http.call.Caller;
import io.caxton.server.http.call.Endpoint;
import io.caxton.server.http.call.Endpoints;
import io.caxton.server.http.call.Router;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.ServiceHealth;
import java.io.IOException;

/** For load balancers: 200 or 503, of the node at /health and of one service at /health/NAME. */
final class HealthHandler implements HttpHandler {
  static final String ROOT = "/health";

  private final Endpoints endpoints;
  private final Router router;

  HealthHandler(Endpoints endpoints, Router router) {
    this.endpoints = endpoints;
    this.router = router;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    Endpoint getNode = endpoints.find("cluster/get-node").orElseThrow();
    try {
      answer(
          exchange,
          (GetNodeResponse) router.ask(getNode, GetNodeRequest.getDefaultInstance(), Caller.NODE));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private static void answer(HttpExchange exchange, GetNodeResponse node) throws IOException {
    String asked = exchange.getRequestURI().getPath().substring(ROOT.length()).replace("/", "");
    JsonObject services = new JsonObject();
    boolean serving = node.getReady();
    for (ServiceHealth one : node.getHealthList()) {
      services.addProperty(one.getService(), one.getServing() ? "serving" : one.getCause());
      if (one.getService().equals(asked)) {
        serving = one.getServing();
      }
    }
    if (asked.isEmpty() || services.has(asked)) {
      Answer.json(exchange, serving ? 200 : 503, services + "\n");
    } else {
      Answer.refuse(
          exchange,
          404,
          ErrorReason.NOT_FOUND,
          "there is no health check named \"" + asked + "\"",
          "Request "
              + ROOT
              + ", or add one of these names to that path: "
              + String.join(", ", services.keySet())
              + ".");
    }
  }
}
