package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.Generations;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Command;
import io.caxton.v1.EffectState;
import io.caxton.v1.FireSchedule;
import io.caxton.v1.MessageId;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.ReceiveMessagesRequest;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.ResumeClusterRequest;
import io.caxton.v1.SendMessagesRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredRunsTest extends RunFixture {
  private void restore(RestoreTerms.Builder terms) {
    replica.wallMillis += 5_000;
    Generations.begin(replica.machine, replica.wallMillis, terms.build());
  }

  private String childRunId() {
    send(child("c", false));
    grant = grantChild();
    return send(step("s", "")).getRunId();
  }

  @Test
  void shouldGiveAChildTheSameIdempotencyKeysAgain() {
    RestoredRunsTest original = new RestoredRunsTest();
    original.grantTask();
    restore(RestoreTerms.newBuilder());
    assertThat(resumes()).isTrue();
    assertThat(childRunId()).isNotEmpty().isEqualTo(original.childRunId());
  }

  @Test
  void shouldGrantNothingUntilTheClusterIsResumed() {
    restore(RestoreTerms.newBuilder().setPaused(true));
    assertThat(resumes()).isFalse();
    replica.apply(TestReplica.command(ResumeClusterRequest.newBuilder()));
    assertThat(resumes()).isTrue();
    assertThat(send(begin("pay")).getBegun()).isTrue();
  }

  @Test
  void shouldDoubtOnlyTheEffectsOfRestoredWork() {
    restore(RestoreTerms.newBuilder().setUnknownEffects(true));
    resumes();
    childRunId();
    assertThat(send(begin("pay")).getEffect().getState())
        .isEqualTo(EffectState.EFFECT_STATE_UNKNOWN);
    assertThat(send(item("pay").setBegin(BeginEffect.newBuilder().setNumber(2))).getBegun())
        .isTrue();
    replica.submit("new");
    resumes();
    assertThat(send(begin("pay")).getBegun()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotRepeatAHeldEffectOnAnAnswerFromBeforeTheRestore(boolean before) {
    String runId = send(begin("pay")).getRunId();
    NewQuestion question = NewQuestion.newBuilder().setText("?").build();
    send(item("pay/unknown-1").setAsk(question));
    Command answer =
        TestReplica.command(
            AnswerQuestionRequest.newBuilder()
                .setQuestionId(QuestionStore.idInRun(runId, "pay/unknown-1", question))
                .setAnswer("repeat")
                .setBy("ops"));
    if (before) {
      replica.apply(answer);
    }
    restore(RestoreTerms.newBuilder().setUnknownEffects(true));
    if (!before) {
      replica.apply(answer);
    }
    assertThat(resumes()).isTrue();
    assertThat(send(item("pay").setBegin(BeginEffect.newBuilder().setNumber(2))).getBegun())
        .isEqualTo(!before);
    if (before) {
      assertThat(send(item("pay").setBegin(BeginEffect.newBuilder().setNumber(3))).getBegun())
          .isTrue();
    }
  }

  @Test
  void shouldLetASignalThatIsSentAgainPrecedeItsTimeout() {
    suspend(
        item("go").setReceive(ReceiveSignal.newBuilder().setName("go").setTimeoutMillis(1_000)));
    restore(RestoreTerms.newBuilder().setPaused(true));
    replica.pass(60_000);
    signal("s", "yes");
    assertThat(result("go")).isEqualTo("yes");
  }

  @Test
  void shouldRejectALateResultFromBeforeTheRestore() {
    restore(RestoreTerms.newBuilder());
    assertThat(send(step("s", "stale"), true).hasRefusal()).isTrue();
  }

  @Test
  void shouldKeepAQuestionOpenUntilTheClusterIsResumed() {
    suspend(item("ok").setQuestion(NewQuestion.newBuilder().setText("?").setWithinMillis(1_000)));
    restore(RestoreTerms.newBuilder().setPaused(true));
    replica.pass(60_000);
    assertThat(entry("ok").getState()).isEqualTo(EffectState.EFFECT_STATE_WAITING);
    replica.apply(TestReplica.command(ResumeClusterRequest.newBuilder()));
    replica.pass(60_000);
    assertThat(entry("ok").getState()).isNotEqualTo(EffectState.EFFECT_STATE_WAITING);
  }

  private static RestoredRunsTest withMessageAndSchedule() {
    RestoredRunsTest test = new RestoredRunsTest();
    test.replica.raiseLevel();
    long epoch = test.replica.register("reader").getEpoch();
    test.replica.apply(
        TestReplica.command(
            OpenConversationRequest.newBuilder()
                .setAgentId("reader")
                .setEpoch(epoch)
                .setConversationId("c")));
    SendMessagesRequest.Builder send =
        SendMessagesRequest.newBuilder().setAgentId("reader").setEpoch(epoch);
    send.addMessagesBuilder()
        .setConversationId("c")
        .setToAgent("reader")
        .setPerformative(Performative.PERFORMATIVE_INFORM);
    test.replica.apply(TestReplica.command(send));
    PutScheduleRequest.Builder put = PutScheduleRequest.newBuilder();
    put.getScheduleBuilder()
        .setId("s")
        .getSpecBuilder()
        .getAtBuilder()
        .setWallMillis(test.replica.wallMillis + 6_000);
    test.replica.apply(TestReplica.command(put));
    return test;
  }

  private List<String> messageAndScheduleRunIds() {
    replica.pass(7_000);
    replica.apply(
        Command.newBuilder()
            .setFireSchedule(
                FireSchedule.newBuilder()
                    .setScheduleId("s")
                    .setRevision(fleet().row(FleetTable.SCHEDULES, "s").getRevision())
                    .addDue(new TestReplica().wallMillis + 6_000)));
    assertThat(resumes()).isTrue();
    long epoch = replica.register("reader").getEpoch();
    replica.apply(
        TestReplica.command(
            ReceiveMessagesRequest.newBuilder()
                .setAgentId("reader")
                .setEpoch(epoch)
                .setMaxMessages(1)));
    AdvanceRunsRequest.Builder advance =
        AdvanceRunsRequest.newBuilder()
            .setAgentId("reader")
            .setEpoch(epoch)
            .addItems(
                step("s", "").setMessage(MessageId.newBuilder().setConversationId("c").setSeq(1)));
    return List.of(
        replica
            .reply(TestReplica.command(advance).toBuilder())
            .getAdvanceRuns()
            .getResults(0)
            .getRunId(),
        send(step("s", "")).getRunId());
  }

  @Test
  void shouldGiveMessagesAndScheduledRunsTheSameIdempotencyKeysAgain() {
    RestoredRunsTest restored = withMessageAndSchedule();
    restored.restore(RestoreTerms.newBuilder());
    assertThat(restored.messageAndScheduleRunIds())
        .doesNotContain("")
        .isEqualTo(withMessageAndSchedule().messageAndScheduleRunIds());
  }
}
