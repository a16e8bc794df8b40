package io.caxton.state.session;

import static io.caxton.state.testing.TestAccess.as;
import static io.caxton.state.testing.TestAccess.enable;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.StateMachine;
import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.result.Result;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.state.view.OutcomeKey;
import io.caxton.v1.Call;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.DisableAccessRequest;
import io.caxton.v1.IdempotencyRecord;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.Session;
import io.caxton.v1.SubmitTasksRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionOwnerTest {
  private static final Call KEYED = OutcomeKey.ofIdempotencyKey("order-7").keyedCall(1);

  private final TestReplica replica = new TestReplica();

  @BeforeEach
  void raiseLevel() {
    replica.raiseLevel();
  }

  private Call open(String identity, String name) {
    return TestReplica.call(
        replica
            .reply(as(identity).setOpenSession(OpenSessionRequest.newBuilder().setClientName(name)))
            .getOpenSession()
            .getSessionId(),
        1,
        1);
  }

  /** Returns "applied", "replayed" or the error reason. */
  private String submit(String identity, Call call) {
    Result result =
        replica.apply(
            as(identity)
                .setSubmitTasks(
                    SubmitTasksRequest.newBuilder()
                        .setCall(call)
                        .addTasks(NewTask.getDefaultInstance())));
    if (result.reply().hasRefusal()) {
      return result.reply().getRefusal().getReason().name();
    }
    return result.replayed() ? "replayed" : "applied";
  }

  private void close(String identity, Call call) {
    replica.apply(
        as(identity)
            .setCloseSession(CloseSessionRequest.newBuilder().setSessionId(call.getSessionId())));
  }

  @Test
  void shouldLetNoOtherIdentityReadOrChangeASession() {
    enable(replica);
    Call call = open("alice", "");
    submit("alice", call);
    Map<Long, Session> before = replica.machine.freeze().sessions();
    replica.pass(60_000);

    assertThat(submit("bob", call)).isEqualTo("SESSION_EXPIRED");
    assertThat(submit("", call)).isEqualTo("SESSION_EXPIRED");
    assertThat(submit("bob", TestReplica.call(call.getSessionId(), 9, 9)))
        .isEqualTo("SESSION_EXPIRED");
    replica.refusal(
        as("bob")
            .setKeepSession(
                KeepSessionRequest.newBuilder()
                    .setSessionId(call.getSessionId())
                    .setIdempotency(IdempotencyRecord.newBuilder().setFingerprint(1))));
    close("bob", call);

    assertThat(replica.machine.freeze().sessions()).isEqualTo(before);
    assertThat(submit("alice", call)).isEqualTo("replayed");
    close("", call);
    assertThat(replica.machine.freeze().sessions()).isEmpty();
  }

  @Test
  void shouldKeepOnlySessionsThatWereAuthenticatedBeforeEnabling() {
    Call anonymous = open("", "");
    Call adopted = open("", "");
    submit("", anonymous);
    submit("alice", adopted);

    enable(replica);

    assertThat(submit("alice", anonymous)).isEqualTo("SESSION_EXPIRED");
    assertThat(submit("bob", adopted)).isEqualTo("SESSION_EXPIRED");
    assertThat(submit("alice", adopted)).isEqualTo("replayed");
    replica.apply(as("root").setDisableAccess(DisableAccessRequest.getDefaultInstance()));
    assertThat(submit("", adopted)).isEqualTo("replayed");
  }

  @Test
  void shouldLeaveHalfOfTheSessionsToOtherIdentities() {
    replica.machine = new StateMachine(RandomHistory.LIMITS);
    replica.raiseLevel();
    enable(replica);
    List<Call> calls = Stream.generate(() -> open("alice", "")).limit(9).toList();

    assertThat(replica.machine.freeze().sessions()).hasSize(RandomHistory.LIMITS.sessionsMax() / 2);
    assertThat(submit("bob", open("bob", ""))).isEqualTo("applied");
    close("alice", calls.getFirst());
    assertThat(submit("alice", open("alice", ""))).isEqualTo("applied");
  }

  @Test
  void shouldGiveEachIdentityItsOwnIdempotencyKeys() {
    assertThat(submit("alice", KEYED)).isEqualTo("applied");
    enable(replica);
    open("carol", IdempotencyKeys.PREFIX + "order-7");

    assertThat(replica.machine.freeze().hasOutcome(KEYED, "alice")).isTrue();
    assertThat(replica.machine.freeze().hasOutcome(KEYED, "bob")).isFalse();
    assertThat(submit("bob", KEYED)).isEqualTo("applied");
    assertThat(submit("alice", KEYED)).isEqualTo("replayed");
  }

  @Test
  void shouldNeitherRepeatNorRevealAnAnonymousRequestAfterEnabling() {
    submit("", KEYED);
    assertThat(submit("alice", KEYED)).isEqualTo("replayed");

    enable(replica);

    assertThat(submit("bob", KEYED)).isEqualTo("PERMISSION_DENIED");
    assertThat(replica.machine.freeze().tasks("")).hasSize(1);
    assertThat(submit("bob", KEYED.toBuilder().setKeyedFingerprint(2).build()))
        .isEqualTo("applied");
  }
}
