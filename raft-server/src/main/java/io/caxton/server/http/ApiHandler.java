package io.caxton.server.http;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.http.call.Answers;
import io.caxton.server.http.call.Caller;
import io.caxton.server.http.call.Changes;
import io.caxton.server.http.call.Endpoint;
import io.caxton.server.http.call.Endpoints;
import io.caxton.server.http.call.Router;
import io.caxton.server.http.call.TraceHeaders;
import io.caxton.server.http.transport.NettyExchange;
import io.caxton.v1.ErrorReason;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Every public call of the protocol at {@code /v1/NOUN/VERB}: the request is in the JSON body, the
 * query string or both.
 */
final class ApiHandler implements HttpHandler {
  static final String ROOT = "/v1/";

  static final String KEY = "Idempotency-Key";

  /** The status of a resumed stream depends on its first response. */
  private static final long RESUMED_MILLIS_MAX = 10_000;

  private static final List<String> PRECONDITIONS =
      List.of("If-Match", "If-None-Match", "If-Unmodified-Since");

  /** A stream that is refused is refused at once. */
  private static final long FIRST_MILLIS_MAX = 200;

  private final Endpoints endpoints;
  private final Router router;
  private final Changes changes;

  ApiHandler(Endpoints endpoints, Router router, Changes changes) {
    this.endpoints = endpoints;
    this.router = router;
    this.changes = changes;
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    Optional<Endpoint> endpoint = endpoints.find(address(exchange));
    if (endpoint.isEmpty()) {
      Answer.refuse(
          exchange,
          404,
          ErrorReason.NOT_FOUND,
          "there is no API endpoint at " + ROOT + address(exchange) + near(address(exchange)),
          "See /openapi.json for all endpoints and their parameters.");
    } else if (!allows(endpoint.get(), exchange.getRequestMethod())) {
      exchange.getResponseHeaders().set("Allow", endpoint.get().onlyReads() ? "GET, POST" : "POST");
      Answer.refuse(
          exchange,
          405,
          ErrorReason.INVALID_ARGUMENT,
          "this endpoint does not support the method " + exchange.getRequestMethod(),
          "Send the request with POST.");
    } else {
      answer(exchange, endpoint.get());
    }
  }

  private static String address(HttpExchange exchange) {
    return exchange.getRequestURI().getPath().substring(ROOT.length());
  }

  private static boolean allows(Endpoint endpoint, String method) {
    return method.equals("POST") || (method.equals("GET") && endpoint.onlyReads());
  }

  /** Those of the same noun. */
  private String near(String address) {
    String noun = address.split("/", 2)[0].toLowerCase(Locale.ROOT);
    List<String> known =
        endpoints.all().keySet().stream()
            .filter(other -> !noun.isEmpty() && other.startsWith(noun))
            .toList();
    return known.isEmpty() ? "" : "; related endpoints are " + String.join(", ", known);
  }

  private void answer(HttpExchange exchange, Endpoint endpoint) throws IOException {
    try {
      Message.Builder request = endpoint.newRequest();
      JsonObject query =
          Query.read(exchange.getRequestURI().getRawQuery(), request.getDescriptorForType());
      PayloadFormat format = PayloadFormat.takeFrom(query);
      JsonRequest.read(query, RequestText.body(exchange), request);
      checkHeaders(exchange, endpoint);
      StreamCursor cursor =
          new StreamCursor(
              endpoint,
              request.build(),
              RequestText.header(exchange, StreamCursor.HEADER).filter(id -> !id.isEmpty()));
      if (endpoint.answersOnce()) {
        Caller caller = caller(exchange);
        TraceHeaders trace =
            TraceHeaders.parse(
                RequestText.joined(exchange, "traceparent"),
                RequestText.joined(exchange, "tracestate"),
                caller.warnings());
        Message response =
            changes.send(
                endpoint, cursor.request(), RequestText.header(exchange, KEY), trace, caller);
        Answer.json(exchange, 200, JsonAnswer.lines(response, format));
      } else {
        stream(exchange, endpoint, cursor, format);
      }
    } catch (CancellationException e) {
      throw new IOException("the client has disconnected", e);
    } catch (RequestText.UnreadableException e) {
      Answer.refuse(exchange, e.status, e.refusal);
    } catch (RefusedException e) {
      Answer.refuse(exchange, e);
    } catch (InterruptedException e) {
      // The node stops.
      Thread.currentThread().interrupt();
    }
  }

  /** Rejects headers that ask for a safeguard which the call cannot give. */
  private static void checkHeaders(HttpExchange exchange, Endpoint endpoint) {
    for (String name : PRECONDITIONS) {
      if (!endpoint.onlyReads() && exchange.getRequestHeaders().containsKey(name)) {
        throw RefusedException.invalid(
            name, "is not supported: put the expected revision in the body, if the call takes one");
      }
    }
    if (!endpoint.asksOnce() && exchange.getRequestHeaders().containsKey(KEY)) {
      throw RefusedException.invalid(
          KEY,
          "a stream cannot be replayed: leave the header out, or use tasks/claim or"
              + " messages/receive");
    }
  }

  private void stream(
      HttpExchange exchange, Endpoint endpoint, StreamCursor cursor, PayloadFormat format)
      throws IOException, InterruptedException {
    if (!cursor.isPastEnd()) {
      AtomicReference<Message> received = new AtomicReference<>();
      long waitMillis = cursor.mayBeExhausted() ? RESUMED_MILLIS_MAX : FIRST_MILLIS_MAX;
      try (Answers answers =
          router.stream(endpoint, cursor.request(), caller(exchange), waitMillis, received::set)) {
        Optional<Message> first = Optional.ofNullable(received.get());
        if (first.filter(cursor::isExhausted).isEmpty()) {
          EventStream.write(exchange, first, answers, cursor, format);
          return;
        }
      }
    }
    // This status tells an EventSource to stop reconnecting.
    exchange.sendResponseHeaders(204, -1);
  }

  private static Caller caller(HttpExchange exchange) {
    NettyExchange connection = (NettyExchange) exchange;
    return new Caller(
        (Principal) exchange.getAttribute(Guard.PRINCIPAL),
        connection.tls(),
        connection.disconnected(),
        warning -> exchange.getResponseHeaders().add("Caxton-Warning", warning));
  }
}
