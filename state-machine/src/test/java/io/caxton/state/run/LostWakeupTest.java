package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.StateMachine;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.DeregisterAgentRequest;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.PutBudgetRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An attempt that marked its task as waiting must be suspended only if no branch can advance. */
class LostWakeupTest extends RunFixture {
  enum End {
    FAILURE,
    DELAYED_RELEASE,
    LOST_LEASE,
    NEW_EPOCH,
    DEREGISTRATION
  }

  private void end(End end) {
    Command.Builder command = Command.newBuilder();
    switch (end) {
      case FAILURE ->
          replica.apply(
              command.setFailTasks(
                  FailTasksRequest.newBuilder()
                      .setAgentId(agent.getId())
                      .setEpoch(agent.getEpoch())
                      .addFailures(
                          Failure.newBuilder().setTaskId("t").setFence(grant.getFence()))));
      case DELAYED_RELEASE -> {
        command = TestReplica.release(agent, grant);
        command.getReleaseTasksBuilder().getReleasesBuilder(0).setDelayMillis(5_000);
        replica.apply(command);
      }
      case LOST_LEASE -> replica.pass(600_000);
      case NEW_EPOCH -> replica.register(agent.getId());
      case DEREGISTRATION ->
          replica.apply(
              command.setDeregisterAgent(
                  DeregisterAgentRequest.newBuilder()
                      .setAgentId(agent.getId())
                      .setEpoch(agent.getEpoch())));
    }
  }

  private void startBeforeSafeguards() {
    replica.machine = new StateMachine(Limits.BUILT_IN);
    replica.newSession();
    replica.raiseLevel(FeatureLevel.TENANTS);
    replica.submit("t");
    assertThat(resumes()).isTrue();
  }

  private void assertRetriedAndThenSuspended() {
    assertThat(resumes()).isTrue();
    suspend(item("reply"));
    assertThat(resumes()).isFalse();
    signal("", "yes");
    assertThat(resumes()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void shouldRetryAnInterruptedAttempt(End end) {
    send(receive("reply").setWait(true));
    end(end);
    replica.pass(60_000);

    assertRetriedAndThenSuspended();
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void shouldWakeARunThatAnEarlierLevelStranded(End end) {
    startBeforeSafeguards();
    send(receive("reply").setWait(true));
    end(end);
    replica.pass(60_000);
    assertThat(resumes()).isFalse();

    replica.raiseLevel();
    replica.sweep();

    assertRetriedAndThenSuspended();
  }

  @Test
  void shouldKeepARetryDelayThroughTheUpgrade() {
    startBeforeSafeguards();
    send(receive("reply").setWait(true));
    end(End.DELAYED_RELEASE);

    replica.raiseLevel();
    replica.pass(4_999);
    assertThat(resumes()).isFalse();
    replica.pass(1);

    assertRetriedAndThenSuspended();
  }

  @ParameterizedTest
  @CsvSource({"draft,reply", "reply,draft"})
  void shouldNotSuspendWhenAParallelWaitHasSettled(String first, String second) {
    send(child("draft", false));
    send(receive("reply"));
    replica.completeOne(agent, grantChild());

    send(item(first).setWait(true));
    send(item(second).setWait(true));
    replica.apply(TestReplica.release(agent, grant));

    assertRetriedAndThenSuspended();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldWakeForABudgetWhileAnotherBranchWaits(boolean refilledBeforeTheOtherWait) {
    Charge.Builder charge = Charge.newBuilder().setKey("team").setUnit("tokens").setAmount(1);
    Command.Builder refill =
        Command.newBuilder().setPutBudget(PutBudgetRequest.newBuilder().setLimit(charge));
    assertThat(
            send(item("call").setBegin(BeginEffect.newBuilder().setNumber(1).addCharges(charge)))
                .getWaitsFor())
        .startsWith("budget");

    if (refilledBeforeTheOtherWait) {
      replica.apply(refill);
    }
    suspend(receive("reply"));
    if (!refilledBeforeTheOtherWait) {
      replica.apply(refill);
    }

    assertRetriedAndThenSuspended();
  }
}
