package io.caxton.state.run;

import static io.caxton.state.testing.TestAccess.as;
import static io.caxton.state.testing.TestAccess.enable;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.Message;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import io.caxton.v1.Reply;
import io.caxton.v1.RunResult;
import io.caxton.v1.SettleEffectRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamedApproversTest extends RunFixture {
  private static NewQuestion.Builder approval(String... approvers) {
    return NewQuestion.newBuilder()
        .setText("Pay?")
        .addChoices("yes")
        .addChoices("no")
        .addAllApprovers(List.of(approvers));
  }

  private RunResult ask(boolean entry, NewQuestion.Builder question) {
    return send(
        entry ? item("pay").setQuestion(question).setWait(true) : item("pay").setAsk(question));
  }

  private boolean answers(String identity, String id, String by) {
    Reply reply =
        replica.reply(
            as(identity)
                .setAnswerQuestion(
                    AnswerQuestionRequest.newBuilder()
                        .setQuestionId(id)
                        .setAnswer("yes")
                        .setBy(by)));
    assertThat(reply.getRefusal().getReason())
        .isIn(ErrorReason.ERROR_REASON_UNSPECIFIED, ErrorReason.PERMISSION_DENIED);
    return reply.hasAnswerQuestion();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAcceptAndRecordOnlyANamedIdentity(boolean entry) {
    enable(replica);
    String id = ask(entry, approval("alice")).getChildId();
    ask(entry, approval("bob"));
    ask(entry, approval());

    assertThat(answers("bob", id, "alice")).isFalse();
    assertThat(answers("", id, "alice")).isFalse();
    assertThat(answers("alice", id, "carol")).isTrue();
    assertThat(answers("alice", id, "carol")).isTrue();

    assertThat(ask(entry, approval("alice", "dave")).getWaitsFor()).isEmpty();
    assertThat(entry("pay").getQuestion())
        .extracting(Question::getAnsweredBy, Question::getAuthenticated, Question::getClaimedBy)
        .containsExactly("alice", true, "carol");
  }

  @Test
  void shouldCompareTheClaimedNameWhileAccessControlIsOff() {
    String id = ask(true, approval("alice")).getChildId();

    assertThat(answers("", id, "bob")).isFalse();
    assertThat(answers("", id, "alice")).isTrue();
    assertThat(entry("pay").getQuestion().getAuthenticated()).isFalse();
  }

  @Test
  void shouldAddAnApproverAtEscalation() {
    enable(replica);
    NewQuestion.Builder question =
        approval("alice").setEscalateTo("lead").setEscalateAfterMillis(1_000);
    String id = ask(true, question).getChildId();
    assertThat(answers("lead", id, "")).isFalse();

    replica.pass(1_000);

    assertThat(answers("lead", id, "")).isTrue();
    assertThat(ask(true, question).getEffect().getState()).isEqualTo(EffectState.EFFECT_STATE_DONE);
    assertThat(ask(true, approval("alice")).getWaitsFor()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAskAgainAfterAnOutcomeUnderWeakerTerms(boolean entry) {
    enable(replica);
    String id =
        ask(entry, approval("bob").setWithinMillis(1_000).setDefaultAnswer("yes")).getChildId();
    replica.pass(1_000);

    assertThat(ask(entry, approval("bob")).getWaitsFor()).isNotEmpty();
    assertThat(answers("bob", id, "")).isTrue();
    assertThat(ask(entry, approval("alice")).getWaitsFor()).isNotEmpty();
    assertThat(answers("alice", id, "")).isTrue();

    assertThat(entry("pay").getQuestion().getAnsweredBy()).isEqualTo("alice");
  }

  @Test
  void shouldNotLetAStepStandInForAnAnswer() {
    ask(true, approval("alice"));

    assertThat(send(step("pay", "yes")).hasRefusal()).isTrue();
    send(item("pay").setEnd(EndEffect.newBuilder().setState(EffectState.EFFECT_STATE_DONE)));

    assertThat(entry("pay").getState()).isEqualTo(EffectState.EFFECT_STATE_WAITING);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLetOnlyAnApproverReuseAnAnswerInAFork(boolean entry) {
    enable(replica);
    answers("alice", ask(entry, approval("alice")).getChildId(), "");
    send(step("transfer", "sent"));
    replica.completeOne(agent, grant);
    ForkRunRequest.Builder fork = ForkRunRequest.newBuilder().setTaskId("t").setFromKey("transfer");

    assertThat(replica.refusal(as("bob").setForkRun(fork)).getReason())
        .isEqualTo(ErrorReason.PERMISSION_DENIED);
    assertThat(replica.reply(as("alice").setForkRun(fork)).hasForkRun()).isTrue();
    assertThat(replica.reply(as("bob").setForkRun(fork.setFromKey("pay"))).hasForkRun()).isTrue();
  }

  @Test
  void shouldRecordWhoSettledAnEffect() {
    send(item("transfer").setBegin(BeginEffect.newBuilder().setNumber(1)));
    kill(grant);

    replica.apply(
        as("bob")
            .setSettleEffect(
                SettleEffectRequest.newBuilder()
                    .setSubject("t")
                    .setKey("transfer")
                    .setRetry(true)
                    .setBy("alice")));

    assertThat(entry("transfer").getSettled()).endsWith("bob");
  }

  @Test
  void shouldNotDeliverATasksOutcomeAsTheAnswerToAQuestionWithItsId() throws Exception {
    replica.apply(
        as("")
            .setAskQuestion(
                AskQuestionRequest.newBuilder()
                    .setQuestionId("pay")
                    .setQuestion(approval("alice"))
                    .setAnswerTo(agent.getId())));
    replica.submit(NewTask.newBuilder().setId("pay").setOutcomeTo(agent.getId()));

    replica.completeOne(agent, replica.grant(agent));
    answers("alice", "pay", "");

    long stream =
        replica
            .machine
            .freeze()
            .conversation("", "outcomes/" + agent.getId())
            .orElseThrow()
            .getStreamId();
    List<String> subjects = new ArrayList<>();
    for (long seq = 1; seq <= 2; seq++) {
      subjects.add(
          Message.parseFrom(replica.machine.bodies().get(stream, seq).orElseThrow())
              .getInReplyTo());
    }
    assertThat(subjects).containsExactly("outcome of pay", "pay");
  }
}
