package io.caxton.state.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.recovery.RecoveryReads;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExplainRecoveryRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.RenewAgentsRequest;
import io.caxton.v1.Renewal;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two programs under one id are told apart from one that died and came back. */
class OverlapTest {
  private final TestReplica replica = new TestReplica();

  private Agent register(String instance) {
    return replica
        .reply(
            Command.newBuilder()
                .setRegisterAgent(
                    RegisterAgentRequest.newBuilder().setAgentId("a").setInstance(instance)))
        .getRegisterAgent()
        .getAgent();
  }

  /** The last word of an instance that finds out that it was replaced. */
  private void hearOf(Agent old, Grant grant) {
    Renewal renewal =
        Renewal.newBuilder()
            .setAgentId("a")
            .setEpoch(old.getEpoch())
            .addHeldGrants(
                HeldGrant.newBuilder().setTaskId(grant.getTaskId()).setFence(grant.getFence()))
            .build();
    assertThat(
            replica
                .reply(
                    Command.newBuilder()
                        .setRenewAgents(RenewAgentsRequest.newBuilder().addRenewals(renewal)))
                .getRenewAgents()
                .getResults(0)
                .getRefusal()
                .getReason())
        .isEqualTo(ErrorReason.STALE_EPOCH);
  }

  private List<String> remarks() {
    return RecoveryReads.explain(
            replica.machine.freeze(), ExplainRecoveryRequest.newBuilder().setAgentId("a").build())
        .getRemarksList();
  }

  @Test
  void shouldNotUseUpATaskByAFightForTheId() {
    replica.raiseLevel();
    Agent old = register("pid 0");
    replica.submit("x");

    for (int i = 1; i <= 20; i++) {
      Grant grant = replica.grant(old);
      Agent newer = register("pid " + i);
      hearOf(old, grant);
      hearOf(old, grant);
      replica.pass(60_000 / 20);
      old = newer;
    }

    Task task = replica.task("x");
    assertThat(task.getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
    assertThat(task.getAttemptsCharged()).isZero();
    assertThat(task.getFailuresList()).isEmpty();
    assertThat(remarks())
        .anyMatch(r -> r.contains("Several processes are using") && r.contains("\"pid 19\""));
  }

  @Test
  void shouldStillChargeATaskThatKillsItsAgent() {
    replica.raiseLevel();
    Agent agent = register("pid 0");
    replica.submit("x");

    for (int i = 1; i <= 5; i++) {
      replica.grant(agent);
      agent = register("pid " + i);
      replica.pass(3_000);
    }

    assertThat(replica.task("x").getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
    assertThat(remarks()).noneMatch(r -> r.contains("Several processes"));
  }

  @Test
  void shouldGiveNothingBackBelowTheLevel() {
    Agent old = register("pid 0");
    replica.submit("x");
    Grant grant = replica.grant(old);
    Agent newer = register("pid 1");

    hearOf(old, grant);

    assertThat(replica.task("x").getAttemptsCharged()).isEqualTo(1);
    assertThat(replica.agent("a")).isEqualTo(newer);
    assertThat(newer.hasPredecessor()).isFalse();
  }
}
