package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.result.Effect;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.Suspend;
import io.caxton.v1.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PromptResumeTest extends RunFixture {
  private List<RunOutcomes> signalAfter(long millis) {
    send(receive("reply"));
    suspend(keys("reply"), Suspend.newBuilder().setCached(true).setPrompt(true));
    replica.pass(millis);
    signal("", "x".repeat(5_000));
    return replica.results.getLast().effects().stream()
        .filter(Effect.RunResumed.class::isInstance)
        .map(each -> ((Effect.RunResumed) each).outcomes())
        .toList();
  }

  @Test
  void shouldPushTheWholeOutcomeWithAGrant() {
    RunOutcomes pushed = signalAfter(10).getFirst();
    assertThat(pushed.getEntries(0).getResult().size()).isEqualTo(5_000);
    assertThat(
            send(item("").setResume(ResumeRun.newBuilder().setClaim(true)))
                .getOutcomes()
                .getGrant()
                .getFence())
        .isEqualTo(pushed.getGrant().getFence());
    replica.completeOne(agent, pushed.getGrant());
    assertThat(fleet().rows(FleetTable.WAITS)).isEmpty();
  }

  @Test
  void shouldOnlyOfferTheRunAfterALongerWait() {
    assertThat(signalAfter(300)).isEmpty();
    assertThat(replica.task("t").getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
  }

  @Test
  void shouldTakeBackAGrantThatTheAgentDeclines() {
    assertThat(signalAfter(10)).hasSize(1);
    send(item("").setResume(ResumeRun.getDefaultInstance()));
    assertThat(resumes()).isTrue();
    assertThat(grant.getAttempt()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldChargeALostAgentOnlyForAGrantThatItUsed(boolean used) {
    grant = signalAfter(10).getFirst().getGrant();
    if (used) {
      send(begin("pay"));
    }
    replica.pass(agent.getLeaseMillis());
    assertThat(replica.task("t").getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
    assertThat(replica.task("t").getAttemptsCharged()).isEqualTo(used ? 1 : 0);
  }
}
