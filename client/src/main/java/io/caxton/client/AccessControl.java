package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.v1.AccessGrpc;
import io.caxton.v1.CreateTokenRequest;
import io.caxton.v1.DeleteIdentityRequest;
import io.caxton.v1.DeleteIdentityResponse;
import io.caxton.v1.DisableAccessRequest;
import io.caxton.v1.DisableAccessResponse;
import io.caxton.v1.EnableAccessRequest;
import io.caxton.v1.EnableAccessResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FleetRole;
import io.caxton.v1.GetAccessRequest;
import io.caxton.v1.GetAccessResponse;
import io.caxton.v1.GetCallerRequest;
import io.caxton.v1.GetCallerResponse;
import io.caxton.v1.Identity;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.ListAuditEntriesResponse;
import io.caxton.v1.ListIdentitiesRequest;
import io.caxton.v1.ListIdentitiesResponse;
import io.caxton.v1.ListTokensRequest;
import io.caxton.v1.ListTokensResponse;
import io.caxton.v1.PutIdentityRequest;
import io.caxton.v1.PutIdentityResponse;
import io.caxton.v1.RevokeTokenRequest;
import io.caxton.v1.RevokeTokenResponse;
import io.caxton.v1.RoleBinding;
import io.caxton.v1.Token;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Identities, their roles and tokens, and the audit log. Only a cluster operator can make these
 * calls, except for {@link #caller} and {@link #audit}.
 */
public final class AccessControl {
  /** As the fleet of a role, this stands for every fleet. */
  public static final String ALL_FLEETS = "*";

  private static final int SECRET_BYTES = 32;
  private static final int UPDATE_TRIES_MAX = 20;

  private final Calls calls;

  AccessControl(Calls calls) {
    this.calls = calls;
  }

  /**
   * Turns access control on. An operator identity must have a token or a certificate name first.
   */
  public CompletableFuture<EnableAccessResponse> enable() {
    return calls.mutate(
        AccessGrpc.getEnableAccessMethod(),
        call -> EnableAccessRequest.newBuilder().setCall(call).build(),
        0);
  }

  /** Turns access control off, and keeps the identities, the tokens and the audit log. */
  public CompletableFuture<DisableAccessResponse> disable() {
    return calls.mutate(
        AccessGrpc.getDisableAccessMethod(),
        call -> DisableAccessRequest.newBuilder().setCall(call).build(),
        0);
  }

  public CompletableFuture<GetAccessResponse> status() {
    return calls.ask(
        calls.leader(), AccessGrpc.getGetAccessMethod(), GetAccessRequest.getDefaultInstance(), 0);
  }

  /** Returns this client's own identity and roles. */
  public CompletableFuture<GetCallerResponse> caller() {
    return calls.ask(
        calls.leader(), AccessGrpc.getGetCallerMethod(), GetCallerRequest.getDefaultInstance(), 0);
  }

  /** Creates or replaces an identity. Its tokens stay valid. */
  public CompletableFuture<Identity> putIdentity(Identity identity) {
    return put(PutIdentityRequest.newBuilder().setIdentity(identity));
  }

  /** Fails with REVISION_MISMATCH unless the identity has this revision. 0 requires a new name. */
  public CompletableFuture<Identity> putIdentity(Identity identity, long expectedRevision) {
    return put(
        PutIdentityRequest.newBuilder()
            .setIdentity(identity)
            .setExpectedRevision(expectedRevision));
  }

  private CompletableFuture<Identity> put(PutIdentityRequest.Builder request) {
    request.getIdentityBuilder().clearRevision();
    return calls
        .mutate(AccessGrpc.getPutIdentityMethod(), call -> request.setCall(call).build(), 0)
        .thenApply(PutIdentityResponse::getIdentity);
  }

  /** Fails with NOT_FOUND if there is no such identity. */
  public CompletableFuture<Identity> getIdentity(String name) {
    return listIdentities(ListIdentitiesRequest.newBuilder().setName(name).build())
        .thenApply(
            page -> {
              if (name.isEmpty() || page.getIdentitiesCount() == 0) {
                throw calls.exception(
                    CallFailure.refused(
                        ErrorReason.NOT_FOUND, "identity '" + name + "' does not exist"));
              }
              return page.getIdentities(0);
            });
  }

  /**
   * Changes an existing identity. The function runs again after a concurrent change, and must not
   * block.
   */
  public CompletableFuture<Identity> updateIdentity(
      String name, UnaryOperator<Identity.Builder> change) {
    return update(name, change, UPDATE_TRIES_MAX);
  }

  private CompletableFuture<Identity> update(
      String name, UnaryOperator<Identity.Builder> change, int tries) {
    return getIdentity(name)
        .thenCompose(old -> putIdentity(change.apply(old.toBuilder()).build(), old.getRevision()))
        .exceptionallyCompose(
            failure ->
                tries > 1
                        && failure.getCause() instanceof CaxtonException rejected
                        && rejected.reason() == ErrorReason.REVISION_MISMATCH
                    ? update(name, change, tries - 1)
                    : CompletableFuture.failedFuture(failure));
  }

  /** Gives an existing identity roles in a fleet, or in {@link #ALL_FLEETS}. */
  public CompletableFuture<Identity> grant(String name, String fleet, FleetRole... roles) {
    return updateIdentity(name, identity -> identity.addAllRoles(bindings(fleet, roles)));
  }

  /** Removes roles. A role that was granted for all fleets can only be removed for all fleets. */
  public CompletableFuture<Identity> revoke(String name, String fleet, FleetRole... roles) {
    return updateIdentity(
        name,
        identity -> {
          List<RoleBinding> kept = new ArrayList<>(identity.getRolesList());
          kept.removeAll(bindings(fleet, roles));
          return identity.clearRoles().addAllRoles(kept);
        });
  }

  private static List<RoleBinding> bindings(String fleet, FleetRole... roles) {
    String name = fleet.isEmpty() ? "default" : fleet;
    return Stream.of(roles)
        .map(role -> RoleBinding.newBuilder().setFleet(name).setRole(role).build())
        .toList();
  }

  /** Deletes an identity and revokes its tokens. */
  public CompletableFuture<DeleteIdentityResponse> deleteIdentity(String name) {
    return calls.mutate(
        AccessGrpc.getDeleteIdentityMethod(),
        call -> DeleteIdentityRequest.newBuilder().setCall(call).setName(name).build(),
        0);
  }

  /** Returns one page. */
  public CompletableFuture<ListIdentitiesResponse> listIdentities(ListIdentitiesRequest request) {
    return calls.read(AccessGrpc.getListIdentitiesMethod(), request, request.getRead());
  }

  /** Creates a token that never expires. */
  public CompletableFuture<IssuedToken> createToken(String identity) {
    return createToken(identity, 0, "");
  }

  /** Creates a token that expires after {@code ttl}, or never if that is zero. */
  public CompletableFuture<IssuedToken> createToken(
      String identity, Duration ttl, String description) {
    return createToken(identity, ttl.isZero() ? 0 : Math.max(1, ttl.toMillis()), description);
  }

  /** The secret is generated here, and only its hash is sent. */
  private CompletableFuture<IssuedToken> createToken(
      String identity, long ttlMillis, String description) {
    byte[] random = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(random);
    String secret = "caxton_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    CreateTokenRequest.Builder request =
        CreateTokenRequest.newBuilder()
            .setIdentity(identity)
            .setSecretSha256(sha256(secret))
            .setTtlMillis(ttlMillis)
            .setDescription(description);
    return calls
        .mutate(AccessGrpc.getCreateTokenMethod(), call -> request.setCall(call).build(), 0)
        .thenApply(response -> new IssuedToken(secret, response.getToken()));
  }

  /** Revokes a token and ends its streams. Given the secret, this sends only the token's id. */
  public CompletableFuture<Token> revokeToken(String idOrSecret) {
    String id = idOrSecret.startsWith("caxton_") ? sha256(idOrSecret).substring(0, 16) : idOrSecret;
    return calls
        .mutate(
            AccessGrpc.getRevokeTokenMethod(),
            call -> RevokeTokenRequest.newBuilder().setCall(call).setTokenId(id).build(),
            0)
        .thenApply(RevokeTokenResponse::getToken);
  }

  /** Returns one page. */
  public CompletableFuture<ListTokensResponse> listTokens(ListTokensRequest request) {
    return calls.read(AccessGrpc.getListTokensMethod(), request, request.getRead());
  }

  /**
   * Returns one page of the audit log, by default for the client's fleet. A page can be empty
   * although more follow. A fleet's admin can also make this call.
   */
  public CompletableFuture<ListAuditEntriesResponse> audit(ListAuditEntriesRequest request) {
    String fleet = request.getFleet().isEmpty() ? calls.config().fleet() : request.getFleet();
    return calls.read(
        AccessGrpc.getListAuditEntriesMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }

  private static String sha256(String secret) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
