package io.caxton.state.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.access.AccessView;
import io.caxton.v1.Command;
import io.caxton.v1.CreateTokenRequest;
import io.caxton.v1.DeleteIdentityRequest;
import io.caxton.v1.EnableAccessRequest;
import io.caxton.v1.Identity;
import io.caxton.v1.PutIdentityRequest;
import io.caxton.v1.RevokeTokenRequest;
import java.util.HexFormat;

/** Builds the commands of access control. */
public final class TestAccess {
  private TestAccess() {}

  public static String secret(String seed) {
    return "caxton_" + "s".repeat(32) + seed;
  }

  public static String hash(String secret) {
    return HexFormat.of().formatHex(AccessView.sha256(secret));
  }

  public static Command.Builder as(String identity) {
    return Command.newBuilder().setIdentity(identity);
  }

  public static Identity.Builder named(String name) {
    return Identity.newBuilder().setName(name);
  }

  public static Command.Builder put(Identity.Builder identity) {
    return as("").setPutIdentity(PutIdentityRequest.newBuilder().setIdentity(identity));
  }

  public static Command.Builder token(String identity, String secret, long ttlMillis) {
    return as("")
        .setCreateToken(
            CreateTokenRequest.newBuilder()
                .setIdentity(identity)
                .setSecretSha256(hash(secret))
                .setTtlMillis(ttlMillis));
  }

  public static Command.Builder revoke(String secret) {
    return as("")
        .setRevokeToken(RevokeTokenRequest.newBuilder().setTokenId(hash(secret).substring(0, 16)));
  }

  public static Command.Builder delete(String name) {
    return as("").setDeleteIdentity(DeleteIdentityRequest.newBuilder().setName(name));
  }

  public static Command.Builder enable() {
    return as("").setEnableAccess(EnableAccessRequest.getDefaultInstance());
  }

  /** Creates the operator "root" with the secret of that seed, and turns access control on. */
  public static void enable(TestReplica replica) {
    replica.apply(put(named("root").setOperator(true)));
    replica.apply(token("root", secret("root"), 0));
    assertThat(replica.reply(enable()).hasEnableAccess()).isTrue();
  }
}
