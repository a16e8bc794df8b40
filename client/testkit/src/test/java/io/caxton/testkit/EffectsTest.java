package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.run.Budgets;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.MessageId;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.RunItem;
import io.caxton.v1.TaskChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EffectsTest extends RunTestBase {
  /** The first attempt ends between the call and the record of its result. */
  private String dieInTheSecondCall(EffectPolicy policy) {
    agent(
        "q",
        task ->
            task.recorded()
                .effect("one", effect -> called("one"))
                .concat(
                    task.recorded()
                        .effect(
                            "two",
                            policy,
                            effect -> {
                              called(effect.idempotencyKey());
                              if (effect.number() == 1) {
                                throw new AssertionError("dies");
                              }
                              return bytes(" again");
                            })));
    return submit(task("q", ""));
  }

  @Test
  void shouldRepeatOnlyTheUnknownCallAndWithItsKey() {
    assertThat(result(dieInTheSecondCall(EffectPolicy.REPEAT))).isEqualTo("one again");
    assertThat(calls).containsExactly("one", calls.get(1), calls.get(1));
    assertThat(unknown())
        .extracting(RecordedEffect::getSettled)
        .containsExactly("repeated with the same key");
  }

  @Test
  void shouldTakeTheResultThatTheOtherSideHas() {
    assertThat(
            result(
                dieInTheSecondCall(
                    EffectPolicy.askOtherSide(effect -> Optional.of(bytes(" found"))))))
        .isEqualTo("one found");
    assertThat(calls).hasSize(2);
  }

  @Test
  void shouldHoldAnUnknownCallForAPerson() {
    String id = dieInTheSecondCall(EffectPolicy.holdFor("ops"));
    Question question = openQuestion();
    assertThat(unknown())
        .extracting(RecordedEffect::getState)
        .containsExactly(EffectState.EFFECT_STATE_UNKNOWN);

    client
        .questions()
        .answer(
            AnswerQuestionRequest.newBuilder()
                .setQuestionId(question.getId())
                .setAnswer("done")
                .setNote(" by hand")
                .build())
        .join();

    assertThat(result(id)).isEqualTo("one by hand");
    assertThat(calls).hasSize(2);
  }

  @Test
  void shouldKeepWhatIsDoneThroughDeathAndARedriveDaysLater() {
    agent(
        "q",
        task -> {
          task.recorded().effect("paid", effect -> called("paid"));
          return task.recorded()
              .effect(
                  "flaky",
                  EffectPolicy.REPEAT.tries(2, Duration.ofMillis(1)),
                  effect -> {
                    called("try " + effect.number());
                    if (effect.number() < 3) {
                      throw new IOException("busy");
                    }
                    return bytes("through");
                  });
        });
    String id = submit(task("q", ""));
    assertThat(ended(id).getFailures(0).getMessage()).contains("effect 'flaky' failed", "busy");
    caxton.advance(Duration.ofDays(3));

    client
        .tasks()
        .change(ChangeTasksRequest.newBuilder().setChange(TaskChange.TASK_CHANGE_REDRIVE).build())
        .join();

    assertThat(result(id)).isEqualTo("through");
    assertThat(calls).containsExactly("paid", "try 1", "try 2", "try 3");
  }

  @Test
  void shouldCountATimeOutAsUnknown() {
    agent(
        "q",
        task ->
            task.recorded()
                .effect(
                    "slow",
                    EffectPolicy.askOtherSide(effect -> Optional.of(bytes("late")))
                        .timeout(Duration.ofMillis(300)),
                    effect -> new CompletableFuture<ByteString>().get()));

    assertThat(result(submit(task("q", "")))).isEqualTo("late");
    assertThat(unknown()).hasSize(1);
  }

  @Test
  void shouldRefuseAKeyThatIsUsedTwice() {
    agent(
        "q",
        task ->
            task.recorded()
                .effect("k", effect -> bytes("a"))
                .concat(task.recorded().effect("k", effect -> bytes("b"))));

    assertThat(ended(submit(task("q", ""))).getFailures(0).getMessage())
        .contains("'k' is used twice");
  }

  @Test
  void shouldLetConcurrentEffectsWaitForTheNextPeriodOfTheirBudget() {
    client.budgets().put(Budgets.charge("model", "calls", 200), Duration.ofDays(365)).join();
    EffectPolicy paid = EffectPolicy.REPEAT.charging(Budgets.charge("model", "calls", 1));
    agent(
        "q",
        task -> {
          IntStream.range(0, 300)
              .mapToObj(i -> task.recorded().effectAsync("e" + i, paid, effect -> called("e" + i)))
              .toList()
              .forEach(CompletableFuture::join);
          return bytes("all");
        });
    String id = submit(task("q", ""));
    awaitRemark(id, "limit of 200, 200 are spent");
    assertThat(calls).hasSize(200);

    client.budgets().put(Budgets.charge("model", "calls", 200), Duration.ofHours(1)).join();
    caxton.advance(Duration.ofHours(1));

    assertThat(result(id)).isEqualTo("all");
    assertThat(calls).hasSize(300).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldSettleTheIntentsOfAMessageThatIsDeadOrGivenBack(int failuresMax) {
    // given an intent that has reserved some of a budget
    client.budgets().put(Budgets.charge("acme", "cents", 100), Duration.ZERO).join();
    RegisterAgentRequest asker =
        RegisterAgentRequest.newBuilder().setAgentId("a").setLeaseMillis(600_000).build();
    AgentEpoch agent = AgentEpoch.of(client.agents().register(asker).join());
    client.tasks().cancel(submit(task("nobody", "").setOutcomeTo("a"))).join();
    AgentMessages inbox = client.conversations().of(agent);
    MessageId id = AgentMessages.id(inbox.receive(1, Duration.ofSeconds(30)).join().getFirst());
    BeginEffect.Builder begin =
        BeginEffect.newBuilder().setNumber(1).addCharges(Budgets.charge("acme", "cents", 10));
    RunItem intent =
        RunItem.newBuilder()
            .setMessage(id)
            .setFence(1)
            .setKey("k")
            .setToken(1)
            .setBegin(begin)
            .build();
    client.runs().recorder(agent.agentId(), agent.epoch()).apply(intent).join();
    assertThat(budget().getReserved()).isEqualTo(10);

    // when
    inbox.nack(List.of(id), Duration.ZERO, "broken", failuresMax).join();

    // then
    assertThat(budget().getReserved()).isZero();
    assertThat(budget().getSpent()).isEqualTo(10);
  }

  @Test
  void shouldReserveAtTheClaimAndSettleWhatWasUsed() {
    agent(
        "q",
        task -> {
          task.recorded().spent(Budgets.charge("acme", "cents", 4));
          return called("worked");
        });
    List<String> ids =
        Stream.generate(() -> submit(task("q", "").addCharges(Budgets.charge("acme", "cents", 10))))
            .limit(40)
            .toList();
    awaitRemark(ids.getLast(), "budget acme cents, which does not exist yet");

    client.budgets().put(Budgets.charge("acme", "cents", 100), Duration.ZERO).join();

    soon().until(() -> budget().getSpent() == 92);
    result(submit(task("q", "another tenant's")));
    assertThat(calls).hasSize(24);
    assertThat(budget().getReserved()).isZero();
  }

  @Test
  void shouldReplaceWhatAnEarlierAttemptSaid() {
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          run.effect(
              "model",
              EffectPolicy.REPEAT.saying(),
              effect -> {
                run.say("Hel");
                run.say("lo");
                return called("Hello");
              });
          run.say(" from " + task.attempt());
          if (task.attempt() == 1) {
            throw new IOException("dies");
          }
          return bytes("");
        });
    StringBuilder text = new StringBuilder();

    client
        .runs()
        .follow(
            ReadPartsRequest.newBuilder().setTaskId(submit(task("q", ""))).build(),
            part ->
                text.replace(
                    (int) part.getOffsetBytes(), text.length(), part.getBody().toStringUtf8()))
        .orTimeout(1, TimeUnit.MINUTES)
        .join();

    assertThat(text).hasToString("Hello from 2");
    assertThat(calls).hasSize(1);
  }

  @Test
  void shouldKeepWhatATryRecordedForTheNextTry() {
    agent(
        "q",
        task ->
            task.recorded()
                .effect(
                    "tool",
                    EffectPolicy.REPEAT.tries(2, Duration.ZERO),
                    outer -> {
                      ByteString paid =
                          task.recorded().effect("pay", inner -> called(inner.idempotencyKey()));
                      if (outer.number() == 1) {
                        throw new IOException("busy");
                      }
                      return paid;
                    }));

    assertThat(result(submit(task("q", "")))).endsWith("/tool/pay");
    assertThat(calls).hasSize(1);
  }

  @Test
  void shouldRecordNothingOfAToolThatCatchesItsWait() {
    agent(
        "q",
        task ->
            task.recorded()
                .effect(
                    "tool",
                    effect -> {
                      try {
                        return task.recorded()
                            .ask("may", NewQuestion.newBuilder().setTo("ops").setText("?").build())
                            .getAnswerBytes();
                      } catch (RuntimeException any) {
                        return bytes("error");
                      }
                    }));
    String id = submit(task("q", ""));
    client
        .questions()
        .answer(
            AnswerQuestionRequest.newBuilder()
                .setQuestionId(openQuestion().getId())
                .setAnswer("yes")
                .build())
        .join();

    assertThat(result(id)).isEqualTo("yes");
  }

  @Test
  void shouldAskTheOtherSideAfterABrokenConnection() {
    agent(
        "q",
        task ->
            task.recorded()
                .effect(
                    "pay",
                    EffectPolicy.askOtherSide(effect -> Optional.of(bytes("paid"))),
                    effect -> {
                      throw new IOException("Connection reset");
                    }));

    assertThat(result(submit(task("q", "")))).isEqualTo("paid");
  }

  @Test
  void shouldSleepUntilThereIsRoomForTheTaskAndItsEffect() {
    Charge sixty = Budgets.charge("acme", "cents", 60);
    client.budgets().put(Budgets.charge("acme", "cents", 100), Duration.ZERO).join();
    agent(
        "q",
        task ->
            called("began")
                .concat(
                    task.recorded()
                        .effect(
                            "pay",
                            EffectPolicy.REPEAT.charging(sixty),
                            effect -> bytes(" and paid"))));
    String id = submit(task("q", "").addCharges(sixty));
    soon().until(() -> !calls.isEmpty() && budget().getReserved() == 0);
    client.budgets().put(Budgets.charge("acme", "cents", 120), Duration.ZERO).join();

    assertThat(result(id)).isEqualTo("began and paid");
    assertThat(calls).hasSize(2);
  }
}
