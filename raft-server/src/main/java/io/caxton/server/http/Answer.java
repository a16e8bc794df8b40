package io.caxton.server.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Writes whole answers of HTTP. */
final class Answer {
  private static final Gson PRETTY =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  private Answer() {}

  static void json(HttpExchange exchange, int status, String json) throws IOException {
    send(exchange, status, "application/json", json.getBytes(StandardCharsets.UTF_8));
  }

  static void refuse(HttpExchange exchange, RefusedException refused) throws IOException {
    refuse(exchange, JsonAnswer.status(refused.refusal().getReason()), refused);
  }

  /** Of HTTP's own reasons, for which the table of errors has no advice. */
  static void refuse(
      HttpExchange exchange, int status, ErrorReason reason, String message, String advice)
      throws IOException {
    JsonObject error = JsonAnswer.of(RefusedException.of(reason, message));
    error.addProperty("advice", advice);
    json(exchange, status, PRETTY.toJson(error) + "\n");
  }

  static void refuse(HttpExchange exchange, int status, RefusedException refused)
      throws IOException {
    if (status == 401) {
      exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer realm=\"Caxton\"");
    }
    if (status == 429 || status == 503) {
      long seconds = (JsonAnswer.retryMillis(refused).orElse(1_000) + 999) / 1_000;
      exchange.getResponseHeaders().set("Retry-After", Long.toString(seconds));
    }
    json(exchange, status, PRETTY.toJson(JsonAnswer.of(refused)) + "\n");
  }

  static void send(HttpExchange exchange, int status, String type, byte[] body) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
      exchange.sendResponseHeaders(status, -1);
      return;
    }
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }
}
