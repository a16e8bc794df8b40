package io.caxton.state.testing.history;

import io.caxton.state.testing.TestAccess;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.RoleBinding;
import java.util.Random;

/** The part of a random history with identities and tokens. */
final class RandomIdentities {
  private RandomIdentities() {}

  /** Nearly always the same one, because a session serves only its owner. */
  static String caller(Random random) {
    return random.nextInt(60) == 0 ? "user1" : "user0";
  }

  static void fill(Command.Builder command, Random random, RandomHistory history) {
    String name = "user" + random.nextInt(2);
    String hash = TestAccess.hash("secret" + random.nextInt(2));
    Call call = history.call();
    switch (random.nextInt(10)) {
      case 0 -> command.getEnableAccessBuilder().setCall(call);
      case 1, 2 -> command.getDisableAccessBuilder().setCall(call);
      case 3 -> command.getDeleteIdentityBuilder().setCall(call).setName(name);
      case 4, 5 ->
          command
              .getCreateTokenBuilder()
              .setCall(call)
              .setIdentity(name)
              .setSecretSha256(hash)
              .setTtlMillis(random.nextInt(2) * 5_000L);
      case 6 -> command.getRevokeTokenBuilder().setCall(call).setTokenId(hash.substring(0, 16));
      case 7 -> command.getRecordAuditBuilder().setAction("ChangeMembers").setTarget("n3");
      default ->
          command
              .getPutIdentityBuilder()
              .setCall(call)
              .getIdentityBuilder()
              .setName(name)
              .setOperator(random.nextInt(3) > 0)
              .addCertificateNames("Host" + random.nextInt(3))
              .addRoles(
                  RoleBinding.newBuilder()
                      .setFleet(history.fleet())
                      .setRoleValue(1 + random.nextInt(5)));
    }
  }
}
