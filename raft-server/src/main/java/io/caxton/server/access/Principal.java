package io.caxton.server.access;

import io.caxton.state.access.AccessView;
import io.caxton.v1.Command;
import io.caxton.v1.GetCallerResponse;
import io.caxton.v1.Identity;
import io.caxton.v1.Token;
import io.grpc.Attributes;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The credentials of one call or stream, and the identity that they have. Thread-safe. */
public final class Principal {
  /** Carries a principal into the calls that an HTTP request or a multiplexed stream makes. */
  public static final Attributes.Key<Principal> KEY = Attributes.Key.create("caxton-principal");

  /** For the node's own calls. It has no identity. */
  public static final Principal INTERNAL =
      new Principal(() -> AccessView.EMPTY, Optional.empty(), List.of(), Optional.empty(), true);

  static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** Marks a forwarded call, so that it never has the rights of the node's own certificate. */
  static final Metadata.Key<String> FORWARDED =
      Metadata.Key.of("caxton-forwarded", Metadata.ASCII_STRING_MARSHALLER);

  static final Metadata.Key<byte[]> FORWARDED_NAME =
      Metadata.Key.of("caxton-forwarded-name-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]{1,1024}");
  private static final ThreadLocal<Principal> CURRENT = ThreadLocal.withInitial(() -> INTERNAL);

  /** The result of looking the credentials up in one version of the identities. */
  record Resolved(AccessView view, Optional<Identity> identity, Optional<Token> token) {}

  private final Supplier<AccessView> views;
  private final Optional<String> secret;
  private final Collection<String> certificateNames;
  private final Optional<String> configuredOperator;
  private final boolean admittedWhenOff;
  private volatile Resolved resolved;
  private volatile String lastName = "";

  /**
   * @param configuredOperator the caller's name, if this node's settings make it an operator
   * @param admittedWhenOff whether the caller may use this port without access control
   */
  Principal(
      Supplier<AccessView> views,
      Optional<String> secret,
      Collection<String> certificateNames,
      Optional<String> configuredOperator,
      boolean admittedWhenOff) {
    this.views = views;
    this.secret = secret;
    this.certificateNames = certificateNames;
    this.configuredOperator = configuredOperator;
    this.admittedWhenOff = admittedWhenOff;
  }

  /** The caller of the running service method. Work on another thread must capture it first. */
  public static Principal current() {
    return CURRENT.get();
  }

  public void run(Runnable serviceMethod) {
    Principal outer = CURRENT.get();
    CURRENT.set(this);
    try {
      serviceMethod.run();
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Begins a command on behalf of the {@link #current} caller. */
  public static Command.Builder command() {
    return Command.newBuilder().setIdentity(current().name());
  }

  /** Hashes the token again only after an identity or a token has changed. */
  Resolved resolve() {
    AccessView view = views.get();
    Resolved known = resolved;
    if (known == null || known.view() != view) {
      known = lookUp(view);
      if (known.identity().isPresent() || !view.enabled()) {
        lastName = known.identity().map(Identity::getName).orElse("");
      }
      resolved = known;
    }
    return known;
  }

  private Resolved lookUp(AccessView view) {
    Optional<Token> token = secret.flatMap(view::token);
    Optional<Identity> identity =
        secret.isPresent()
            ? token.map(Token::getIdentity).flatMap(view::identity)
            : view.identityOfCertificate(certificateNames);
    if (configuredOperator.isPresent() && view.enabled()) {
      Identity named =
          identity.orElse(Identity.newBuilder().setName(configuredOperator.get()).build());
      identity = Optional.of(named.toBuilder().setOperator(true).build());
    }
    return new Resolved(view, identity, token);
  }

  /**
   * Empty for an anonymous caller. A revocation keeps the name, so that a call that was already
   * admitted is still attributed.
   */
  public String name() {
    resolve();
    return lastName;
  }

  public boolean isControlled() {
    return views.get().enabled();
  }

  /** For a response that spans fleets. */
  public boolean maySee(String fleet) {
    Resolved now = resolve();
    return !now.view().enabled()
        || now.identity()
            .filter(one -> Permission.VIEW_OR_OPERATE.isHeldBy(one, fleet))
            .isPresent();
  }

  public GetCallerResponse describe() {
    Resolved now = resolve();
    GetCallerResponse.Builder response =
        GetCallerResponse.newBuilder().setAccessEnabled(now.view().enabled());
    now.identity().ifPresent(response::setIdentity);
    now.token().ifPresent(response::setToken);
    return response.build();
  }

  /** The headers with which the leader repeats the check of a forwarded call. */
  public Metadata forwardingHeaders() {
    Metadata headers = new Metadata();
    headers.put(FORWARDED, "true");
    if (resolve().identity().isEmpty() && configuredOperator.isEmpty()) {
      return headers;
    }
    if (secret.isPresent()) {
      // gRPC would log a header value that it cannot send.
      secret
          .filter(HEADER_VALUE.asMatchPredicate())
          .ifPresent(token -> headers.put(AUTHORIZATION, "Bearer " + token));
    } else {
      certificateNames.forEach(
          name -> headers.put(FORWARDED_NAME, name.getBytes(StandardCharsets.UTF_8)));
    }
    return headers;
  }

  boolean isConfiguredOperator() {
    return configuredOperator.isPresent();
  }

  public boolean isAdmittedWhenOff() {
    return admittedWhenOff;
  }

  String whyUnknown() {
    if (secret.isPresent()) {
      return "the API token is unknown or was revoked";
    }
    return certificateNames.isEmpty()
        ? "this cluster has access control on, but the request has no API token"
        : "the request has no API token, and no identity has a name of its client certificate";
  }
}
