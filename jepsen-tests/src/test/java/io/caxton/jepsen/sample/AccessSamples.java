package io.caxton.jepsen.sample;

import io.caxton.v1.AccessGrpc;
import io.caxton.v1.CreateTokenRequest;
import io.caxton.v1.DeleteIdentityRequest;
import io.caxton.v1.DisableAccessRequest;
import io.caxton.v1.EnableAccessRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.PutIdentityRequest;
import io.caxton.v1.RevokeTokenRequest;
import io.caxton.v1.RoleBinding;
import java.util.List;

/**
 * Identities and tokens. None is an operator, so access control stays off for the other samples.
 */
final class AccessSamples {
  private static final String TOKEN_ID = "0123456789abcdef";

  private AccessSamples() {}

  static List<Sample<?>> of(Story story) {
    return List.of(
        new Sample<>(
                story,
                AccessGrpc.getPutIdentityMethod(),
                () ->
                    PutIdentityRequest.newBuilder()
                        .setIdentity(
                            Identity.newBuilder()
                                .setName("good")
                                .addRoles(
                                    RoleBinding.newBuilder()
                                        .setFleet("*")
                                        .setRole(FleetRole.FLEET_ROLE_VIEWER))))
            .malformed("identity.name", "", Fields.BAD, "system:node", "x".repeat(129))
            .malformed("identity.description", "x".repeat(257))
            .malformed("identity.roles[0].fleet", "team-*", "$cluster")
            .malformed(
                "identity.roles[0].role",
                request -> request.getIdentityBuilder().getRolesBuilder(0).clearRole())
            .malformed(
                "identity.certificate_names",
                request -> request.getIdentityBuilder().addCertificateNames(""))
            .misfit(ErrorReason.REVISION_MISMATCH, "expected_revision", 1L),
        new Sample<>(
                story,
                AccessGrpc.getCreateTokenMethod(),
                () ->
                    CreateTokenRequest.newBuilder()
                        .setIdentity("good")
                        .setSecretSha256(TOKEN_ID.repeat(4)))
            .malformed("identity", "", Fields.BAD)
            .malformed("secret_sha256", "", TOKEN_ID, "x".repeat(64))
            .malformed("ttl_millis", 999L, -1L)
            .misfit(ErrorReason.NOT_FOUND, "identity", "nobody"),
        new Sample<>(story, AccessGrpc.getEnableAccessMethod(), EnableAccessRequest::newBuilder)
            .misfit(ErrorReason.OPERATOR_REQUIRED, request -> {}),
        new Sample<>(story, AccessGrpc.getDisableAccessMethod(), DisableAccessRequest::newBuilder),
        new Sample<>(
                story,
                AccessGrpc.getRevokeTokenMethod(),
                () -> RevokeTokenRequest.newBuilder().setTokenId(TOKEN_ID))
            .malformed("token_id", "", Fields.BAD)
            .misfit(ErrorReason.NOT_FOUND, "token_id", "0".repeat(16)),
        new Sample<>(
                story,
                AccessGrpc.getDeleteIdentityMethod(),
                () -> DeleteIdentityRequest.newBuilder().setName("good"))
            .malformed("name", "", Fields.BAD)
            .misfit(ErrorReason.NOT_FOUND, "name", "nobody"));
  }
}
