package io.caxton.state.task.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Charge;
import io.caxton.v1.Command;
import io.caxton.v1.ExplainTaskResponse;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.RunItem;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnfitChargeTest {
  private final TestReplica replica = new TestReplica();
  private Agent agent;

  @BeforeEach
  void start() {
    // These reports only read the state, so they do not need level 8.
    replica.apply(
        Command.newBuilder()
            .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevel.APART)));
    agent = replica.register("a");
  }

  private ExplainTaskResponse explain() {
    return TaskExplanation.of(replica.machine.freeze(), "", replica.task("t"), OptionalInt.empty());
  }

  private static NewTask.Builder task() {
    return NewTask.newBuilder().setId("t");
  }

  private static Charge cents(long amount) {
    return Charge.newBuilder().setKey("acme").setUnit("cents").setAmount(amount).build();
  }

  private void limit(long amount, long period) {
    replica.apply(
        Command.newBuilder()
            .setPutBudget(
                PutBudgetRequest.newBuilder().setLimit(cents(amount)).setPeriodMillis(period)));
  }

  private void assertStuck(String words) {
    StuckTasks.Report report = StuckTasks.of(replica.machine.freeze());
    assertThat(report.counts().values()).containsExactly(1L);
    assertThat(report.isFault()).isFalse();
    assertThat(explain().getRemarksList()).anyMatch(remark -> remark.getText().contains(words));
  }

  @Test
  void shouldReportAChargeBeforeAndAfterAClaimUntilTheLimitIsRaised() {
    replica.submit(task().addCharges(cents(500)));
    assertStuck("does not exist");
    limit(100, 60_000);
    assertStuck("500 can never fit");
    assertThat(replica.grants(agent, 1)).isEmpty();
    assertStuck("500 can never fit");
    assertThat(explain().getNextWallMillis()).isZero();
    limit(500, 60_000);
    assertThat(replica.grants(agent, 1)).hasSize(1);
  }

  @Test
  void shouldReportASpentBudgetOnlyIfItNeverResets() {
    limit(100, 60_000);
    replica.submit(task().setId("first").addCharges(cents(60)), task().addCharges(cents(60)));
    replica.completeOne(agent, replica.grant(agent));
    assertThat(StuckTasks.of(replica.machine.freeze()).counts()).isEmpty();
    limit(100, 0);
    assertStuck("never resets");
  }

  @Test
  void shouldAddAnEffectsChargeToThatOfItsTask() {
    limit(100, 60_000);
    replica.submit(task().addCharges(cents(60)));
    Grant grant = replica.grant(agent);
    RunItem.Builder effect =
        RunItem.newBuilder()
            .setTaskId("t")
            .setFence(grant.getFence())
            .setKey("pay")
            .setToken(1)
            .setBegin(BeginEffect.newBuilder().setNumber(1).addCharges(cents(50)));
    replica.apply(
        Command.newBuilder()
            .setAdvanceRuns(
                AdvanceRunsRequest.newBuilder()
                    .setAgentId("a")
                    .setEpoch(agent.getEpoch())
                    .addItems(effect)));
    replica.apply(TestReplica.release(agent, grant));
    assertStuck("110 can never fit");
  }
}
