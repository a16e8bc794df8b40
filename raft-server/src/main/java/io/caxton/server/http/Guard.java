package io.caxton.server.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.caxton.server.access.AccessPolicy;
import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Lets in who may use the console and the calls: programs of this machine, or holders of a
 * certificate or the token over TLS. Never another site's page in a browser of theirs.
 */
final class Guard implements HttpHandler {
  private static final String NAVIGATION = "navigate";
  private static final Set<String> OTHER_SITES = Set.of("cross-site", "same-site");

  /** The console loads nothing from elsewhere, and no text of a user can become a script. */
  private static final String CONTENT_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final Objection CROSS_ORIGIN =
      new Objection(
          403,
          "cross-origin browser requests are not allowed",
          "Open the console at this node's own address, or add the address of the "
              + "reverse proxy to admin-public-origins.");

  static final String PRINCIPAL = "principal";

  private final Access access;
  private final AccessPolicy policy;
  private final HttpHandler inner;
  private final HttpHandler probes;

  /**
   * @param probes serves health checks to callers that are not admitted
   */
  Guard(Access access, AccessPolicy policy, HttpHandler inner, HttpHandler probes) {
    this.access = access;
    this.policy = policy;
    this.inner = inner;
    this.probes = probes;
  }

  private record Objection(int status, String message, String advice) {}

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    Headers headers = exchange.getResponseHeaders();
    headers.set("X-Content-Type-Options", "nosniff");
    headers.set("Referrer-Policy", "no-referrer");
    headers.set("Cross-Origin-Resource-Policy", "same-origin");
    headers.set("Content-Security-Policy", CONTENT_POLICY);
    // Closed also after a refusal: else the connection's next request would wait for ever.
    try (exchange) {
      Optional<Objection> objection = objection(exchange);
      Principal caller = Access.principal(exchange, policy, objection.isEmpty());
      exchange.setAttribute(PRINCIPAL, caller);
      if (policy.isOn() && access.protectsTokens()) {
        handleWithIdentity(exchange, caller);
      } else if (objection.isEmpty()) {
        inner.handle(exchange);
      } else if (HealthHandler.serves(exchange)) {
        probes.handle(exchange);
      } else {
        Objection why = objection.get();
        if (why.status() == 401) {
          Access.askForToken(exchange);
        }
        refuse(exchange, why);
      }
    }
  }

  /** DNS rebinding gains nothing where every call needs credentials, so any Host is accepted. */
  private void handleWithIdentity(HttpExchange exchange, Principal caller) throws IOException {
    Headers asked = exchange.getRequestHeaders();
    Optional<RefusedException> unknown = policy.authenticate(caller);
    if (HealthHandler.serves(exchange)) {
      (unknown.isEmpty() ? inner : probes).handle(exchange);
    } else if (isOfAnotherSite(asked, String.valueOf(asked.getFirst("Host")))) {
      refuse(exchange, CROSS_ORIGIN);
    } else if (unknown.isPresent()
        && exchange.getRequestURI().getPath().startsWith(ApiHandler.ROOT)) {
      Answer.refuse(exchange, unknown.get());
    } else {
      // The console's files are public, because they contain its sign-in form.
      inner.handle(exchange);
    }
  }

  private static void refuse(HttpExchange exchange, Objection why) throws IOException {
    Answer.refuse(
        exchange, why.status(), ErrorReason.PERMISSION_DENIED, why.message(), why.advice());
  }

  private Optional<Objection> objection(HttpExchange exchange) {
    Headers asked = exchange.getRequestHeaders();
    Optional<String> closed = access.closed();
    if (closed.isPresent()) {
      return Optional.of(
          new Objection(
              403,
              closed.get(),
              "Set admin-tls, or keep admin-address on loopback and set admin-token-file. "
                  + "Behind a reverse proxy, set admin-public-origins and admin-token-file."));
    }
    String host = Optional.ofNullable(asked.getFirst("Host")).orElse("");
    if (!access.isOurs(name(host))) {
      return Optional.of(
          new Objection(
              403,
              "the Host header \"" + host + "\" does not name this machine",
              "Use localhost or 127.0.0.1. Other host names are rejected to prevent DNS "
                  + "rebinding, unless they are in admin-public-origins."));
    }
    if (isOfAnotherSite(asked, host)) {
      return Optional.of(CROSS_ORIGIN);
    }
    if (!access.admits(exchange)) {
      return Optional.of(
          new Objection(
              401,
              "the request has neither a valid client certificate nor the admin token",
              "Send 'Authorization: Bearer TOKEN' with the token from admin-token-file. In "
                  + "a browser, enter the token as the password."));
    }
    return Optional.empty();
  }

  private boolean isOfAnotherSite(Headers asked, String host) {
    String origin = asked.getFirst("Origin");
    if (origin != null) {
      return !host.equalsIgnoreCase(authority(origin)) && !access.origins().contains(origin);
    }
    // A link from elsewhere is followed to the console; its page is then of this site.
    return OTHER_SITES.contains(String.valueOf(asked.getFirst("Sec-Fetch-Site")))
        && !NAVIGATION.equals(asked.getFirst("Sec-Fetch-Mode"));
  }

  private static String authority(String origin) {
    try {
      return String.valueOf(URI.create(origin).getRawAuthority());
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  /** Without the port. */
  private static String name(String host) {
    int end = host.length() - 1;
    while (end >= 0 && host.charAt(end) >= '0' && host.charAt(end) <= '9') {
      end--;
    }
    return (host.startsWith(":", end) ? host.substring(0, end) : host).toLowerCase(Locale.ROOT);
  }
}
