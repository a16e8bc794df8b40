package io.caxton.server.access;

import io.caxton.server.error.RefusedException;
import io.caxton.server.tls.Callers;
import io.caxton.state.access.AccessView;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Token;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * Authenticates and authorizes the callers of both ports. Thread-safe.
 *
 * @param expected whether access control is on although this node's state may not say so yet
 * @param outdated why this node cannot rely on its identities now; empty if it can
 */
public record AccessPolicy(
    Supplier<AccessView> views,
    BooleanSupplier expected,
    Supplier<Optional<String>> outdated,
    Callers callers,
    Optional<String> operatorToken,
    LongSupplier wallClock) {
  private static final String BEARER = "Bearer ";
  private static final long RETRY_MILLIS = 100;
  private static final int NAME_LENGTH_MAX = 120;

  public boolean isOn() {
    return views.get().enabled() || expected.getAsBoolean();
  }

  /**
   * @param tls null on a plaintext connection
   */
  public Principal ofGrpc(Metadata headers, SSLSession tls) {
    Optional<String> secret =
        Optional.ofNullable(headers.get(Principal.AUTHORIZATION))
            .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
            .map(value -> value.substring(BEARER.length()).strip());
    Optional<Set<String>> certificate = Callers.certificateNames(tls);
    return principal(
        secret,
        headers.containsKey(Principal.FORWARDED)
            ? forwardedNames(headers, tls)
            : certificate.orElse(Set.of()),
        tls == null || certificate.isPresent());
  }

  private List<String> forwardedNames(Metadata headers, SSLSession tls) {
    List<String> names = new ArrayList<>();
    if (headers.containsKey(Principal.FORWARDED_NAME)
        && callers.areToldApart()
        && callers.isNode(tls)) {
      headers
          .getAll(Principal.FORWARDED_NAME)
          .forEach(name -> names.add(new String(name, StandardCharsets.UTF_8)));
    }
    return names;
  }

  /** A token takes precedence over a certificate, which may be that of a proxy. */
  public Principal principal(
      Optional<String> secret, Collection<String> certificateNames, boolean admittedWhenOff) {
    Optional<String> operator =
        secret.isPresent() || certificateNames.isEmpty()
            ? secret.filter(this::isOperatorToken).map(token -> "system:operator-token")
            : callers
                .operatorName(certificateNames)
                .map(name -> "cert:" + name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)));
    return new Principal(views, secret, certificateNames, operator, admittedWhenOff);
  }

  private boolean isOperatorToken(String secret) {
    return operatorToken.isPresent()
        && MessageDigest.isEqual(
            secret.getBytes(StandardCharsets.UTF_8),
            operatorToken.get().getBytes(StandardCharsets.UTF_8));
  }

  /** Returns why the caller may not make or continue the call now. */
  public Optional<RefusedException> check(
      Principal caller, String call, AccessRules.Requirement needed) {
    Permission permission = needed.permission();
    Optional<String> cause = outdated.get();
    if (cause.isPresent()) {
      // A cluster without a quorum must remain repairable.
      boolean repairs = caller.isConfiguredOperator() && !permission.isPerFleet() && isOn();
      return repairs ? Optional.empty() : Optional.of(notReady(cause.get()));
    }
    Principal.Resolved known = caller.resolve();
    if (!known.view().enabled()) {
      return caller.isAdmittedWhenOff()
          ? Optional.empty()
          : unauthenticated("access control is off, so API tokens are not accepted");
    }
    Optional<RefusedException> unknown = authenticate(caller, known);
    if (unknown.isPresent()
        || permission.isHeldBy(known.identity().orElseThrow(), needed.fleet())) {
      return unknown;
    }
    return Optional.of(
        RefusedException.of(
            ErrorReason.PERMISSION_DENIED,
            "identity \"%s\" is not allowed to call %s: this request needs %s"
                .formatted(caller.name(), call, permission.describe(needed.fleet()))));
  }

  /** Checks only the credentials, against the last identities that this node knew. */
  public Optional<RefusedException> authenticate(Principal caller) {
    return caller.isConfiguredOperator()
        ? Optional.empty()
        : authenticate(caller, caller.resolve())
            .map(unknown -> outdated.get().map(AccessPolicy::notReady).orElse(unknown));
  }

  private Optional<RefusedException> authenticate(Principal caller, Principal.Resolved known) {
    if (known.identity().isEmpty()) {
      return unauthenticated(caller.whyUnknown());
    }
    Token token = known.token().orElse(Token.getDefaultInstance());
    return token.getExpiresWallMillis() != 0 && AccessView.isExpired(token, wallClock.getAsLong())
        ? unauthenticated(
            "the API token expired at " + Instant.ofEpochMilli(token.getExpiresWallMillis()))
        : Optional.empty();
  }

  /** Metrics name the queues of every fleet, and are needed most while a node is not ready. */
  public boolean mayReadMetrics(Principal caller) {
    return caller.isConfiguredOperator()
        || (caller.isControlled()
            && authenticate(caller).isEmpty()
            && caller.maySee(AccessView.ALL_FLEETS));
  }

  private static Optional<RefusedException> unauthenticated(String why) {
    return Optional.of(RefusedException.of(ErrorReason.UNAUTHENTICATED, why));
  }

  private static RefusedException notReady(String cause) {
    return RefusedException.retryLater(
        ErrorReason.NOT_READY, "this node cannot check credentials because " + cause, RETRY_MILLIS);
  }

  @Override
  public String toString() {
    return "AccessPolicy";
  }
}
