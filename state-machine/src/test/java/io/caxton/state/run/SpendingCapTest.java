package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.Budget;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.Suspend;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpendingCapTest extends RunFixture {
  private static SpendingCap.Builder limit(long amount) {
    return SpendingCap.newBuilder().setUnit("tokens").setAmount(amount);
  }

  private static Charge cost(long amount) {
    return tokens("", amount).toBuilder().setCapsOnly(true).build();
  }

  private void start(SpendingCap.Builder cap) {
    replica.submit(NewTask.newBuilder().setId("root").addCaps(cap));
    grant = replica.grant(agent);
  }

  private void startAsking() {
    start(limit(10).setAsk(NewQuestion.newBuilder().setTo("finance")));
  }

  private void end(String key, Charge... spent) {
    send(
        item(key)
            .setEnd(
                EndEffect.newBuilder()
                    .setNumber(1)
                    .setState(EffectState.EFFECT_STATE_DONE)
                    .addAllSpent(List.of(spent))));
  }

  private Budget cap() {
    return HistoryReads.summary(
            fleet(), GetRunRequest.newBuilder().setTaskId(grant.getTaskId()).build())
        .orElseThrow()
        .getCaps(0);
  }

  private void block(RunItem.Builder item) {
    assertThat(send(item).getWaitsFor()).startsWith("budget cap@");
    suspend(keys().setBlocked(true), Suspend.newBuilder());
  }

  private void assertReached(RunItem.Builder item) {
    assertThat(send(item).getRefusal().getReason()).isEqualTo(ErrorReason.CAP_REACHED);
  }

  @AfterEach
  void checkInvariants() {
    CapInvariants.check(fleet());
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 5})
  void shouldLetAChildWaitForTheTrueCostOfItsParentsCall(long spent) {
    start(limit(10));
    Grant root = grant;
    send(begin("a", cost(6)));
    send(child("c", false));
    grant = grantChild();
    block(begin("b", cost(6)));
    grant = root;
    end("a", cost(spent));
    grant = grantChild();
    RunResult result = send(begin("b", cost(6)));
    assertThat(result.getBegun()).isEqualTo(spent == 4);
    assertThat(result.hasRefusal()).isEqualTo(spent == 5);
  }

  @Test
  void shouldCountACallOnSeveralBudgetsOnce() {
    start(limit(10));
    putBudget(tokens("tenant", 100));
    putBudget(tokens("all", 100));
    assertThat(send(begin("a", tokens("tenant", 8), tokens("all", 8))).getBegun()).isTrue();
    end("a", tokens("tenant", 3), tokens("all", 3));
    assertThat(cap().getSpent()).isEqualTo(3);
  }

  @Test
  void shouldBindAGroupMemberWithALargerCapOfItsOwn() {
    start(limit(10));
    send(
        item("g")
            .setDelegate(
                NewGroup.newBuilder()
                    .addTasks(NewTask.newBuilder().setQueue("children").addCaps(limit(99)))));
    grant = grantChild();
    assertReached(begin("a", cost(11)));
    replica.apply(
        TestReplica.command(
            PutBudgetRequest.newBuilder().setTaskId("root").setLimit(tokens("", 11))));
    assertThat(send(begin("a", cost(11))).getBegun()).isTrue();
  }

  @Test
  void shouldEstimateACallByTheLargestEarlierOne() {
    start(limit(100));
    Charge estimated = cost(1).toBuilder().setEstimated(true).build();
    send(begin("a", estimated));
    assertThat(cap().getReserved()).isEqualTo(1);
    end("a", cost(60));
    assertReached(begin("b", estimated));
    RunItem.Builder child = child("c", false);
    child.getChildBuilder().getTaskBuilder().addCaps(limit(100));
    send(child);
    grant = grantChild();
    assertReached(begin("b", estimated));
  }

  @Test
  void shouldNotLetAChildWaitForTheEffectThatAwaitsIt() {
    start(limit(10));
    send(begin("a", cost(6)));
    send(child("a/c", false));
    suspend(keys("a/c"), Suspend.newBuilder().setCached(true));
    grant = grantChild();
    assertReached(begin("b", cost(6)));
  }

  @Test
  void shouldCountACostThatIsReportedAfterTheGrantHasEnded() {
    start(limit(10));
    send(begin("a", cost(2)));
    replica.apply(TestReplica.release(agent, grant));
    grant = replica.grant(agent);
    end("a", cost(9));
    end("a", cost(9));
    assertThat(cap().getSpent()).isEqualTo(9);
  }

  @Test
  void shouldChargeEachTryItsLastKnownCost() {
    start(limit(1_000_000));
    Seeds.each(
        SpendingCapTest.class,
        40,
        seed -> {
          Random random = new Random(seed);
          String key = "k" + seed;
          long before = cap().getSpent();
          long reserved = 1 + random.nextLong(20);
          long reported = random.nextLong(30);
          long found = random.nextLong(30);
          boolean known = random.nextBoolean();
          send(begin(key, cost(reserved)));
          send(
              item(key)
                  .setEnd(
                      EndEffect.newBuilder()
                          .setNumber(1)
                          .setState(EffectState.EFFECT_STATE_UNKNOWN)
                          .setCostKnown(known)
                          .addSpent(cost(reported))));
          assertThat(cap().getSpent() - before).isEqualTo(known ? reported : reserved);
          end(key, cost(found));
          assertThat(cap().getSpent() - before).isEqualTo(found);
        });
  }

  @Test
  void shouldHoldAWideFanOutUntilTheFirstCostIsKnown() {
    replica.submit(NewTask.newBuilder().addCaps(limit(1_000_000)).addCharges(cost(70_000)));
    grant = replica.grant(agent);
    Grant root = grant;
    Charge estimated = cost(1).toBuilder().setEstimated(true).build();
    for (int i = 0; i < 10; i++) {
      assertThat(send(begin("a" + i, estimated)).getBegun()).isTrue();
    }
    send(child("c", false));
    grant = grantChild();
    block(begin("b", estimated));
    grant = root;
    end("a0", cost(50_000));
    grant = grantChild();
    send(begin("b", estimated));
    assertThat(cap().getReserved()).isEqualTo(70_000 + 9 * 4_000 + 50_000);
  }

  @Test
  void shouldResumeAChildThatReportsTheOldLimitAfterTheResume() {
    start(limit(10));
    send(child("c", false));
    kill(grant);
    grant = grantChild();
    assertReached(begin("a", cost(11)));
    redrive("root");
    kill(grant);
    grant = grantChild();
    assertReached(begin("a", cost(11)));
    kill(grant);
    assertThat(replica.task(grant.getTaskId()).getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
  }

  @Test
  void shouldAskAgainOnlyAfterAResume() {
    startAsking();
    block(begin("a", cost(25)));
    replica.apply(
        TestReplica.command(
            AnswerQuestionRequest.newBuilder()
                .setQuestionId(cap().getCap().getQuestionId())
                .setAnswer("no")));
    grant = replica.grant(agent);
    assertReached(begin("a", cost(25)));
    kill(grant);
    redrive("root");
    grant = replica.grant(agent);
    block(begin("a", cost(25)));
    answer(cap().getCap().getQuestionId());
    grant = replica.grant(agent);
    assertThat(send(begin("a", cost(25))).getBegun()).isTrue();
    assertThat(cap().getLimit()).isEqualTo(25);
  }

  @Test
  void shouldWithdrawTheQuestionOfACancelledRunAndDeleteItWithTheRun() {
    startAsking();
    block(begin("a", cost(11)));
    replica.apply(TestReplica.command(CancelTasksRequest.newBuilder().addTaskIds("root")));
    assertThat(fleet().rows(FleetTable.QUESTIONS).values())
        .extracting(Question::getState)
        .containsExactly(QuestionState.QUESTION_STATE_WITHDRAWN);
    replica.pass(7_200_000);
    assertThat(fleet().rows(FleetTable.BUDGETS)).isEmpty();
    assertThat(fleet().rows(FleetTable.QUESTIONS)).isEmpty();
  }

  @Test
  void shouldFailATaskWhoseOwnChargeDoesNotFit() {
    replica.submit(NewTask.newBuilder().setId("root").addCaps(limit(10)).addCharges(cost(11)));
    assertThat(replica.grants(agent, 1)).isEmpty();
    assertThat(replica.task("root").getFailures(0).getCause()).isEqualTo("cap_reached");
  }
}
