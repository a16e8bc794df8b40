package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.result.Effect;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.DeregisterAgentRequest;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewTask;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.RunResult;
import io.caxton.v1.Suspend;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuspensionTest extends RunFixture {
  private static Suspend.Builder cached() {
    return Suspend.newBuilder().setCached(true);
  }

  private void suspendInsideEffect(Suspend.Builder terms) {
    putBudget(tokens("b", 10));
    send(begin("pay", tokens("b", 10)));
    send(receive("pay/reply"));
    suspend(keys("pay/reply"), terms);
  }

  private RunResult resume() {
    return send(item("").setResume(ResumeRun.newBuilder().setClaim(true)));
  }

  private void endAgent() {
    replica.apply(
        TestReplica.command(
            DeregisterAgentRequest.newBuilder()
                .setAgentId(agent.getId())
                .setEpoch(agent.getEpoch())));
    replica.sweep();
  }

  private long reserved() {
    return fleet().rows(FleetTable.BUDGETS).get("b tokens").getReserved();
  }

  @Test
  void shouldOfferAWokenRunToTheAgentThatCachedIt() {
    suspendInsideEffect(cached());
    signal("", "hello");
    assertThat(replica.results.getLast().effects()).anyMatch(Effect.RunChanged.class::isInstance);
    assertThat(replica.grants(replica.register("other"), 1)).isEmpty();

    RunOutcomes resumed = resume().getOutcomes();
    assertThat(resumed.getEntriesList())
        .extracting(RecordedEffect::getKey)
        .containsExactly("pay/reply");
    assertThat(resumed.getGrant().getAttempt()).isOne();
    assertThat(resumed.getGrant().getFence()).isGreaterThan(grant.getFence());
    assertThat(entry("pay").getState()).isEqualTo(EffectState.EFFECT_STATE_BEGUN);
    assertThat(fleet().rows(FleetTable.QUEUES).get("default").getGrantedTotal()).isEqualTo(2);
    replica.completeOne(agent, resumed.getGrant());
    assertThat(fleet().rows(FleetTable.WAITS)).isEmpty();
  }

  @Test
  void shouldGiveTheRunToAnotherAgentWhenTheOfferEnds() {
    suspendInsideEffect(cached());
    signal("", "");
    replica.pass(2_000);
    Agent other = replica.register("other");
    var taken = replica.grant(other);
    assertThat(resume().getRefusal().getReason()).isEqualTo(ErrorReason.LEASE_LOST);
    assertThat(entry("pay").getState()).isEqualTo(EffectState.EFFECT_STATE_UNKNOWN);

    agent = other;
    grant = taken;
    send(begin("own"));
    suspend(keys().setSeen(1), cached().setWakeMillis(1_000));
    assertThat(reserved()).isZero();
    assertThat(entry("own").getState()).isEqualTo(EffectState.EFFECT_STATE_BEGUN);
  }

  @Test
  void shouldGrantAnExclusiveRunOnlyToItsAgent() {
    suspendInsideEffect(cached().setExclusive(true));
    Agent other = replica.register("other");
    signal("", "");
    replica.pass(2_000);
    assertThat(replica.grants(other, 1)).isEmpty();

    replica.submit(NewTask.newBuilder().setId("urgent").setPriority(9));
    assertThat(resume().getOutcomes().hasGrant()).isFalse();
    assertThat(replica.grants(other, 2)).hasSize(1);

    assertThat(resume().getOutcomes().hasGrant()).isTrue();
  }

  @Test
  void shouldWakeAProvisionalRunWhenItsAgentEnds() {
    suspendInsideEffect(cached().setProvisionalMillis(60_000));
    endAgent();
    assertThat(resumes()).isTrue();
    assertThat(grant.getAttempt()).isOne();
  }

  @Test
  void shouldAbandonCachedEffectsWhenTheirAgentEnds() {
    suspendInsideEffect(cached());
    assertThat(reserved()).isEqualTo(10);
    endAgent();
    assertThat(reserved()).isZero();
    assertThat(entry("pay").getState()).isEqualTo(EffectState.EFFECT_STATE_UNKNOWN);
    assertThat(resumes()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true,false", "false,false", "true,true"})
  void shouldMarkOnlyATryThatHadAGrantAsInterrupted(boolean cached, boolean woken) {
    suspendInsideEffect(Suspend.newBuilder().setCached(cached));
    if (woken) {
      signal("", "hello");
      assertThat(resume().getOutcomes().hasGrant()).isTrue();
    }
    endAgent();
    assertThat(entry("pay").getState()).isEqualTo(EffectState.EFFECT_STATE_UNKNOWN);
    assertThat(entry("pay").getInterruptedPosition() > entry("pay/reply").getEndedPosition())
        .isEqualTo(woken);
  }

  @Test
  void shouldAbandonTheEffectsOfAnEvictedRunAndWakeItLater() {
    suspendInsideEffect(cached());
    send(item("").setResume(ResumeRun.newBuilder().setDelayMillis(1_000)));
    assertThat(reserved()).isZero();
    assertThat(resumes()).isFalse();
    replica.pass(1_000);
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldNotResumeAheadOfAHigherPriority() {
    suspendInsideEffect(cached());
    replica.submit(NewTask.newBuilder().setId("urgent").setPriority(9));
    assertThat(resume().getOutcomes().hasGrant()).isFalse();
    assertThat(replica.grants(agent, 2)).hasSize(2);
  }

  @Test
  void shouldWakeASuspendedRunForALateResult() {
    suspendInsideEffect(Suspend.newBuilder());
    endAgent();
    send(
        item("pay")
            .setEnd(EndEffect.newBuilder().setNumber(1).setState(EffectState.EFFECT_STATE_DONE)),
        true);
    assertThat(entry("pay").getOutcome()).isOne();
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldAcceptLateResultsOnlyFromTheLastHolderUntilTheNextGrant() {
    Agent holder = agent;
    endAgent();
    assertThat(send(step("a", "kept"), true).hasRefusal()).isFalse();
    agent = replica.register("other");
    assertThat(send(step("b", ""), true).getRefusal().getReason())
        .isEqualTo(ErrorReason.LEASE_LOST);
    replica.grant(agent);
    agent = holder;
    assertThat(send(step("c", ""), true).getRefusal().getReason())
        .isEqualTo(ErrorReason.LEASE_LOST);
    assertThat(history()).extracting(RecordedEffect::getKey).containsExactly("a");
  }

  @Test
  void shouldKeepABudgetInTheMarkAndWakeForAnyWait() {
    String question = send(ask("q")).getChildId();
    send(begin("pay", tokens("b", 1)));
    send(ask("q"));
    suspend(keys().setBlocked(true), Suspend.newBuilder());
    assertThat(replica.task("t").getWaitsFor()).isEqualTo("budget b tokens");
    answer(question);
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldPollWaitsThatExceedTheLimit() {
    for (int i = 0; i < 110; i++) {
      send(begin("pay" + i, tokens("b" + i, 1)));
    }
    suspend(keys().setBlocked(true), Suspend.newBuilder());
    putBudget(tokens("b105", 1));
    replica.pass(60_000);
    assertThat(resumes()).isTrue();
  }
}
