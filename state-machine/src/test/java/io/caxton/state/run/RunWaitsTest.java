package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.EffectState;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Grant;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Origin;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.Record;
import io.caxton.v1.RunItem;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.StartChild;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps, sleeps, signals, joins, children and cleanups. */
class RunWaitsTest extends RunFixture {
  @Test
  void shouldNotSuspendARunThatOnlyPolls() {
    send(receive("reply").setPoll(true));
    replica.apply(TestReplica.release(agent, grant));
    assertThat(resumes()).isTrue();
    signal("", "a");
    send(item("reply").setPoll(true));
    assertThat(result("reply")).isEqualTo("a");
  }

  @Test
  void shouldLetAnEarlierDeadlineWinAfterAnOutage() {
    send(item("q").setQuestion(NewQuestion.newBuilder().setText("?").setWithinMillis(1_000)));
    send(sleep("nap", 2_000));
    suspend(join("race", false, "nap", "q"));
    replica.pass(3_000);
    assertThat(entry("race").getWinner()).isEqualTo("q");
  }

  @Test
  void shouldSpreadALargeCancellationOverSeveralCommands() {
    send(item("release").setCleanup(Compensation.getDefaultInstance()));
    NewTask large =
        NewTask.newBuilder()
            .setQueue("children")
            .setPayload(ByteString.copyFrom(new byte[4_000]))
            .build();
    for (int i = 0; i < 3_000; i++) {
      send(item("c" + i).setChild(StartChild.newBuilder().setTask(large)));
    }
    replica.apply(
        Command.newBuilder().setCancelTasks(CancelTasksRequest.newBuilder().addTaskIds("t")));
    assertThat(history()).anyMatch(Entries::isWaiting);
    replica.sweep();
    replica.sweep();
    assertThat(history()).allMatch(Entries::isSettled);
    assertThat(replica.grants(agent, 10, "children", "default")).hasSize(1);
  }

  @Test
  void shouldNotShortenASleepWhenTheClockCatchesUp() {
    AdvanceRunsRequest.Builder request =
        AdvanceRunsRequest.newBuilder()
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch())
            .addItems(sleep("nap", 1_000).setTaskId("t").setFence(grant.getFence()));
    replica.machine.apply(
        Record.newBuilder()
            .setVersion(1)
            .setTick(replica.tick)
            .setWallMillis(replica.wallMillis)
            .setWallLagMillis(900)
            .addCommands(Command.newBuilder().setAdvanceRuns(request))
            .build(),
        (index, result) -> {});
    assertThat(entry("nap").getDueWallMillis()).isEqualTo(replica.wallMillis + 1_900);
  }

  @Test
  void shouldKeepTheFirstResultOfAStep() {
    send(step("s", "first"));
    assertThat(send(step("s", "second")).getEffect().getResult().toStringUtf8()).isEqualTo("first");
    assertThat(send(sleep("s", 1)).getRefusal().getMessage()).contains("'s'", "'step'");
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 30 * 86_400_000L, 800 * 86_400_000L})
  void shouldEndASleepExactlyWhenItIsDue(long millis) {
    suspend(sleep("nap", millis));
    replica.pass(millis - 1);
    assertThat(resumes()).isFalse();
    replica.pass(1);
    assertThat(resumes()).isTrue();
    assertThat(entry("nap").getState()).isEqualTo(EffectState.EFFECT_STATE_DONE);
    assertThat(grant.getAttempt()).isEqualTo(1);
  }

  @Test
  void shouldConsumeBufferedSignalsOnceAndInOrder() {
    signal("1", "a");
    signal("", "b");
    send(receive("first").setWait(true));
    assertThat(signal("1", "a").getDuplicate()).isTrue();
    assertThat(signal("1", "other").getRefusal().getReason()).isEqualTo(ErrorReason.ALREADY_EXISTS);
    send(receive("second").setWait(true));
    suspend(receive("third"));
    signal("", "c");
    assertThat(resumes()).isTrue();
    assertThat(result("first") + result("second") + result("third")).isEqualTo("abc");
    replica.completeOne(agent, grant);
    assertThat(signal("1", "a").getDuplicate()).isTrue();
    assertThat(signal("2", "a").getRefusal().getReason()).isEqualTo(ErrorReason.TASK_FINISHED);
    replica.pass(3_600_000);
    replica.pass(1_000);
    assertThat(fleet().rows(FleetTable.SIGNALS)).isEmpty();
  }

  @Test
  void shouldKeepASignalThatArrivesAfterTheTimeout() {
    send(item("early").setReceive(ReceiveSignal.newBuilder().setName("go").setTimeoutMillis(10)));
    replica.pass(11);
    signal("", "a");
    assertThat(send(item("early").setWait(true)).getEffect().getTimedOut()).isTrue();
    send(receive("later").setWait(true));
    assertThat(result("later")).isEqualTo("a");
  }

  @Test
  void shouldKeepTheWinnerAndLetTheLoserConsumeNothing() {
    send(receive("loser"));
    send(sleep("nap", 10));
    suspend(join("race", false, "loser", "nap"));
    replica.pass(10);
    signal("", "a");
    assertThat(resumes()).isTrue();
    assertThat(send(join("race", false, "loser")).getEffect().getWinner()).isEqualTo("nap");
    send(receive("next").setWait(true));
    assertThat(result("next")).isEqualTo("a");
  }

  @Test
  void shouldChooseTheMemberThatWasReadyFirst() {
    send(sleep("nap", 10));
    send(receive("signal"));
    replica.pass(5);
    signal("", "a");
    replica.pass(20);
    send(step("s", ""));
    assertThat(send(join("race", false, "s", "nap", "signal")).getEffect().getWinner())
        .isEqualTo("signal");
    assertThat(send(join("typo", false, "npa")).getRefusal().getReason())
        .isEqualTo(ErrorReason.NOT_FOUND);
  }

  @Test
  void shouldResumeOnlyAfterAllMembers() {
    send(child("c", false));
    send(receive("signal"));
    send(sleep("nap", 10));
    String question =
        send(item("q").setQuestion(NewQuestion.newBuilder().setText("?"))).getChildId();
    suspend(join("all", true, "c", "signal", "nap", "q"));
    answer(question);
    signal("", "a");
    kill(grantChild());
    assertThat(resumes()).isFalse();
    replica.pass(10);
    assertThat(resumes()).isTrue();
    assertThat(history()).allMatch(Entries::isSettled);
    assertThat(entry("c").getFailure()).isEqualTo("broken");
  }

  @Test
  void shouldNotLoseAWakeUpBetweenTwoConcurrentWaits() {
    send(receive("signal").setWait(true));
    signal("", "a");
    suspend(sleep("nap", 1_000));
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldAskAgainWhenThePermittedCallChanges() {
    NewQuestion.Builder question = NewQuestion.newBuilder().setText("?");
    answer(send(item("q").setQuestion(question.setPermits("pay 9"))).getChildId());
    assertThat(entry("q").getQuestion().getAnswer()).isEqualTo("yes");
    send(item("q").setQuestion(question.setPermits("pay 90")));
    suspend(item("q").setQuestion(question.setPermits("pay 900")));
    assertThat(fleet().rows(FleetTable.QUESTIONS).values())
        .filteredOn(QuestionStore::isOpen)
        .hasSize(1);
    assertThat(entry("q").getQuestion().getAnswer()).isEmpty();
  }

  @Test
  void shouldSubmitCleanupsAndCancelAttachedChildren() {
    String attached = send(child("a", false)).getChildId();
    String detached = send(child("d", true)).getChildId();
    send(item("release").setCleanup(Compensation.getDefaultInstance()));
    send(item("obsolete").setCleanup(Compensation.getDefaultInstance()));
    send(item("obsolete").setCancel(true));
    replica.apply(
        Command.newBuilder().setCancelTasks(CancelTasksRequest.newBuilder().addTaskIds("t")));
    assertThat(replica.task(attached).getState()).isEqualTo(TaskState.TASK_STATE_CANCELLED);
    assertThat(replica.task(detached).getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
    assertThat(replica.grants(agent, 10))
        .extracting(Grant::getTaskId)
        .containsExactly(entry("release").getChildId());
  }

  @Test
  void shouldLeaveChildrenRunningAndSkipCleanupsAfterCompletion() {
    send(child("c", false));
    send(item("release").setCleanup(Compensation.getDefaultInstance()));
    replica.completeOne(agent, grant);
    replica.completeOne(agent, grantChild());
    assertThat(entry("c").getState()).isEqualTo(EffectState.EFFECT_STATE_DONE);
    assertThat(resumes()).isFalse();
  }

  @Test
  void shouldRetryAStepWithALargeFailureAfterARedrive() {
    for (int i = 0; i < 5; i++) {
      RunItem.Builder failed = step("s" + i, "x".repeat(1 << 20));
      failed.getStepBuilder().setFailure("broken");
      send(failed.setOrigin(Origin.newBuilder().setTurn(1)));
    }
    kill(grant);
    redrive("t");
    assertThat(resumes()).isTrue();

    for (int i = 1; i < 5; i++) {
      assertThat(send(step("s" + i, "ok")).getEffect().getState())
          .isEqualTo(EffectState.EFFECT_STATE_DONE);
    }
    assertThat(entry("s0").getFailures()).isZero();
    RunItem.Builder failedAgain = step("s0", "");
    failedAgain.getStepBuilder().setFailure("still broken");
    send(failedAgain);
    assertThat(send(step("s0", "ok")).getEffect().getFailure()).isEqualTo("still broken");
  }

  @Test
  void shouldKeepThePlaceOfAnEntryThatWasInsertedBeforeARetriedFailure() {
    RunItem.Builder failed = step("pay", "").setOrigin(Origin.newBuilder().setTurn(1));
    failed.getStepBuilder().setFailure("broken");
    send(failed);
    Origin.Builder inserted = Origin.newBuilder().setInsertedAt(2).setPredetermined(true);
    send(step("before", "0").setOrigin(inserted.setTurn(1)));
    send(step("after", "0").setOrigin(inserted.setTurn(2)));
    kill(grant);
    redrive("t");

    assertThat(entry("before").getOrigin()).isEqualTo(inserted.setTurn(1).build());
    assertThat(entry("after").getOrigin().getRepaired()).isTrue();
  }

  @Test
  void shouldWaitForARedrivenChild() {
    send(child("c", false));
    Grant child = grantChild();
    kill(child);
    kill(grant);
    redrive("t", child.getTaskId());
    assertThat(resumes()).isTrue();
    suspend(item("c"));
    replica.completeOne(agent, grantChild());
    assertThat(resumes()).isTrue();
    assertThat(entry("c").getState()).isEqualTo(EffectState.EFFECT_STATE_DONE);
  }

  @Test
  void shouldResumeWhenAnOperatorSettlesAnUnknownOutcome() {
    Charge.Builder cents = Charge.newBuilder().setKey("team").setUnit("cents");
    replica.apply(
        Command.newBuilder()
            .setPutBudget(PutBudgetRequest.newBuilder().setLimit(cents.setAmount(100))));
    send(
        item("pay").setBegin(BeginEffect.newBuilder().setNumber(1).addCharges(cents.setAmount(7))));
    send(item("pay/unknown-1").setAsk(NewQuestion.newBuilder().setText("?")));
    Command.Builder settle =
        Command.newBuilder()
            .setSettleEffect(
                SettleEffectRequest.newBuilder()
                    .setSubject("t")
                    .setKey("pay")
                    .setResult(ByteString.copyFromUtf8("receipt")));
    assertThat(replica.refusal(settle).getReason()).isEqualTo(ErrorReason.IN_USE);
    replica.apply(TestReplica.release(agent, grant));
    replica.apply(settle);
    assertThat(resumes()).isTrue();
    assertThat(result("pay")).isEqualTo("receipt");
    assertThat(entry("pay").getSpentList()).containsExactly(cents.build());
  }

  @Test
  void shouldKeepTheFailedChildOfAPausedRun() {
    send(child("c", false));
    Grant child = grantChild();
    kill(child);
    replica.apply(
        TestReplica.command(
            ChangeFoundTasks.newBuilder()
                .setChange(TaskChange.TASK_CHANGE_PAUSE)
                .addStates(TaskState.TASK_STATE_RUNNING)
                .addTaskIds("t")));
    replica.pass(30 * 86_400_000L);
    assertThat(replica.task(child.getTaskId()).getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
  }
}
