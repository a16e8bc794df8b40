package io.caxton.server.http;

import com.sun.net.httpserver.HttpExchange;
import io.caxton.server.access.AccessPolicy;
import io.caxton.server.access.Principal;
import io.caxton.server.http.transport.NettyExchange;
import io.caxton.server.tls.Callers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Who may use the port for more than the metrics.
 *
 * @param loopback it listens to this machine only
 * @param certified callers of the API must show a certificate elsewhere: so nobody gets in here
 *     without one, or the token
 * @param tls callers see a certificate, and may show one
 * @param token a secret; empty if there is none
 */
public record Access(
    boolean loopback,
    boolean certified,
    boolean tls,
    Optional<String> token,
    PublicOrigins origins,
    boolean insecure) {
  Access(boolean loopback, boolean certified, boolean tls, Optional<String> token) {
    this(loopback, certified, tls, token, PublicOrigins.NONE, false);
  }

  private boolean isProxiedWithToken() {
    return !origins.isEmpty() && token.isPresent();
  }

  /** Why nobody can get in at all; empty if somebody can. */
  Optional<String> closed() {
    if (tls || isProxiedWithToken()) {
      return Optional.empty();
    }
    if (!loopback && !origins.isEmpty() && !insecure) {
      return Optional.of("behind a reverse proxy the API needs a token, but none is configured");
    }
    if (!loopback && origins.isEmpty()) {
      return Optional.of("without TLS only /metrics is served to other machines");
    }
    return certified && token.isEmpty()
        ? Optional.of(
            "this cluster requires client certificates, so without TLS only /metrics is "
                + "served")
        : Optional.empty();
  }

  /**
   * Whether a browser that is sent to this name cannot be thinking of another site. With TLS the
   * certificate has told it.
   */
  boolean isOurs(String hostName) {
    return tls
        || isProxiedWithToken()
        || origins.containsHost(hostName)
        || hostName.equals("localhost")
        || hostName.equals("[::1]")
        || hostName.equals("127.0.0.1")
        || hostName.matches("127(\\.[0-9]{1,3}){3}");
  }

  boolean admits(HttpExchange exchange) {
    if (token.isEmpty() && !tls) {
      return true;
    }
    return certificateNames(exchange).isPresent() || showsToken(exchange);
  }

  /** Whether an API token can reach this port without crossing a network unencrypted. */
  boolean protectsTokens() {
    return tls || loopback || !origins.isEmpty();
  }

  static Principal principal(HttpExchange exchange, AccessPolicy policy, boolean admittedWhenOff) {
    return policy.principal(
        shown(exchange), certificateNames(exchange).orElse(Set.of()), admittedWhenOff);
  }

  private boolean showsToken(HttpExchange exchange) {
    return token.isPresent() && shown(exchange).filter(t -> same(t, token.get())).isPresent();
  }

  /**
   * Without access control, the metrics need credentials wherever those are encrypted on their way.
   */
  public boolean admitsToMetrics(HttpExchange exchange, AccessPolicy policy) {
    boolean admitted =
        policy.isOn()
            ? showsToken(exchange) || policy.mayReadMetrics(principal(exchange, policy, false))
            : (!tls && !isProxiedWithToken()) || admits(exchange);
    if (admitted) {
      return true;
    }
    askForToken(exchange);
    return false;
  }

  static void askForToken(HttpExchange exchange) {
    exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"Caxton\"");
  }

  private static Optional<Set<String>> certificateNames(HttpExchange exchange) {
    return exchange instanceof NettyExchange netty
        ? netty.tls().flatMap(Callers::certificateNames)
        : Optional.empty();
  }

  /** As programs send it, or as the password that a browser asks for. */
  private static Optional<String> shown(HttpExchange exchange) {
    String header = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    String lowerCase = header.toLowerCase(Locale.ROOT);
    if (lowerCase.startsWith("bearer ")) {
      return Optional.of(header.substring("Bearer ".length()).strip());
    }
    if (lowerCase.startsWith("basic ")) {
      try {
        byte[] pair = Base64.getDecoder().decode(header.substring("Basic ".length()).strip());
        String text = new String(pair, StandardCharsets.UTF_8);
        return Optional.of(text.substring(text.indexOf(':') + 1));
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  /** In the same time wherever they differ. */
  private static boolean same(String shown, String wanted) {
    return MessageDigest.isEqual(
        shown.getBytes(StandardCharsets.UTF_8), wanted.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return "Access[loopback=" + loopback + ", tls=" + tls + "]";
  }
}
