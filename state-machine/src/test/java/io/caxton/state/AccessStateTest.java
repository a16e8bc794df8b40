package io.caxton.state;

import static io.caxton.state.testing.TestAccess.as;
import static io.caxton.state.testing.TestAccess.delete;
import static io.caxton.state.testing.TestAccess.enable;
import static io.caxton.state.testing.TestAccess.named;
import static io.caxton.state.testing.TestAccess.put;
import static io.caxton.state.testing.TestAccess.revoke;
import static io.caxton.state.testing.TestAccess.secret;
import static io.caxton.state.testing.TestAccess.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.access.AccessView;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.CreateTokenRequest;
import io.caxton.v1.DeleteIdentityRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.RevokeTokenRequest;
import io.caxton.v1.RoleBinding;
import io.caxton.v1.Token;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessStateTest {
  private final TestReplica replica = new TestReplica();

  @BeforeEach
  void raiseLevel() {
    replica.raiseLevel();
  }

  private AccessView view() {
    return replica.machine.access();
  }

  private void assertRejected(Command.Builder command, ErrorReason reason) {
    AccessView before = view();
    assertThat(replica.refusal(command).getReason()).isEqualTo(reason);
    assertThat(view()).isSameAs(before);
  }

  @Test
  void shouldEnableOnlyWhenAnOperatorCanAuthenticate() {
    replica.apply(put(named("alice").addCertificateNames("alice.example")));
    replica.apply(put(named("root").setOperator(true)));
    replica.apply(token("root", secret("old"), 1_000));
    replica.pass(1_000);
    assertRejected(enable(), ErrorReason.OPERATOR_REQUIRED);

    enable(replica);

    assertThat(view().enabled()).isTrue();
    assertThat(replica.machine.freeze().fleets()).isEmpty();
  }

  @Test
  void shouldKeepTheLastOperatorsCredential() {
    enable(replica);
    assertRejected(revoke(secret("root")), ErrorReason.OPERATOR_REQUIRED);
    assertRejected(delete("root"), ErrorReason.OPERATOR_REQUIRED);
    assertRejected(put(named("root")), ErrorReason.OPERATOR_REQUIRED);

    replica.apply(put(named("ops").setOperator(true).addCertificateNames("ops.example")));

    assertThat(replica.reply(delete("root")).getDeleteIdentity().getRevokedTokens()).isOne();
    assertRejected(put(named("ops").setOperator(true)), ErrorReason.OPERATOR_REQUIRED);
    replica.apply(put(named("root")));
    assertThat(view().token(secret("root"))).isEmpty();
  }

  @Test
  void shouldAuthenticateOnlyALongSecretUntilItIsRevoked() {
    replica.apply(put(named("alice")));
    replica.apply(token("alice", "caxton_short", 0));
    replica.apply(token("alice", secret("a"), 0));
    AccessView before = view();
    assertRejected(token("alice", secret("a"), 0), ErrorReason.ALREADY_EXISTS);
    assertRejected(token("alicia", secret("b"), 0), ErrorReason.NOT_FOUND);

    replica.apply(revoke(secret("a")));

    assertThat(before.token(secret("a")).map(Token::getIdentity)).contains("alice");
    assertThat(before.token("caxton_short")).isEmpty();
    assertThat(view().token(secret("a"))).isEmpty();
  }

  @Test
  void shouldGiveACertificateNameToOneIdentity() {
    replica.apply(put(named("alice").addCertificateNames("Desk.Example")));
    assertRejected(
        put(named("bob").addCertificateNames("desk.EXAMPLE")), ErrorReason.ALREADY_EXISTS);

    replica.apply(put(named("alice")));

    assertThat(view().identityOfCertificate(List.of("desk.example"))).isEmpty();
  }

  @Test
  void shouldNotRepeatASecretThatWasSentInTheWrongField() {
    String secret = secret("pasted");
    Call call = replica.call();
    for (Command.Builder command :
        List.of(
            as("").setRevokeToken(RevokeTokenRequest.newBuilder().setCall(call).setTokenId(secret)),
            as("")
                .setDeleteIdentity(
                    DeleteIdentityRequest.newBuilder().setCall(call).setName(secret)),
            as("")
                .setCreateToken(
                    CreateTokenRequest.newBuilder()
                        .setCall(call)
                        .setIdentity("alice")
                        .setSecretSha256(secret)))) {
      assertThat(Commands.check(command.build()).orElseThrow().toString()).doesNotContain(secret);
    }
  }

  @Test
  void shouldDeleteExpiredTokensAtTheLimit() {
    replica.apply(put(named("ci")));
    for (int i = 0; i < 10_000; i++) {
      replica.apply(token("ci", secret("n" + i), i % 2 * 1_000L));
    }
    assertThat(replica.refusal(token("ci", secret("next"), 0)).getReason())
        .isEqualTo(ErrorReason.LIMIT_REACHED);

    replica.pass(1_000);
    replica.apply(token("ci", secret("next"), 0));

    assertThat(view().token(secret("next"))).isPresent();
    assertThat(view().token(secret("n0"))).isPresent();
    assertThat(view().token(secret("n1"))).isEmpty();
  }

  @Test
  void shouldStayEnabledAfterARestore(@TempDir Path directory) throws Exception {
    enable(replica);
    replica.apply(
        put(
            named("alice")
                .addCertificateNames("Desk")
                .addRoles(RoleBinding.newBuilder().setRole(FleetRole.FLEET_ROLE_WORKER))));
    long digest = replica.machine.freeze().digest();
    SnapshotStore store = SnapshotStore.open(directory);
    store.write(replica.machine.freezeForSnapshot().source(), 1, 1, Pacer.UNLIMITED);

    replica.machine =
        store
            .loadNewestWhole(() -> new StateLoader(Limits.BUILT_IN))
            .newest()
            .orElseThrow()
            .machine();
    assertThat(replica.machine.freeze().digest()).isEqualTo(digest);
    Generations.begin(replica.machine, replica.wallMillis, RestoreTerms.getDefaultInstance());

    assertThat(view().enabled()).isTrue();
    assertThat(view().token(secret("root"))).isPresent();
    Identity alice = view().identityOfCertificate(List.of("other", "desk")).orElseThrow();
    assertThat(alice.getRolesList()).extracting(RoleBinding::getFleet).containsExactly("default");
    replica.apply(delete("alice"));
    assertThat(replica.machine.freeze().fleet(Fleets.CLUSTER).rows(FleetTable.AUDIT).values())
        .extracting(AuditEntry::getSequence)
        .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 1_700_000_000_000_005L, 1_700_000_000_000_006L);
  }
}
