package io.caxton.client.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.Agent;
import io.caxton.v1.ExplainRecoveryResponse;
import io.caxton.v1.RecoveryPlan;
import org.junit.jupiter.api.Test;

class AgentExplainTest {
  private static final Agent AGENT = Agent.newBuilder().setId("w").setEpoch(3).build();

  @Test
  void shouldShowNoPlanOfARecoveryThatWouldBeRefused() {
    String text =
        AgentExplain.text(
            ExplainRecoveryResponse.newBuilder()
                .setAgent(AGENT)
                .addRemarks("A recovery would be refused, SCHEMA_UNREADABLE: no.")
                .build());

    assertThat(text)
        .contains("would be rejected: see the remarks")
        .contains("SCHEMA_UNREADABLE")
        .doesNotContain("events to apply");
  }

  @Test
  void shouldShowThePlanThatThereIs() {
    RecoveryPlan plan = RecoveryPlan.newBuilder().setFromSeq(1).build();

    assertThat(
            AgentExplain.text(
                ExplainRecoveryResponse.newBuilder().setAgent(AGENT).setPlan(plan).build()))
        .contains("events to apply")
        .doesNotContain("rejected");
  }

  @Test
  void shouldSayOnlyThatThereIsNoSuchAgent() {
    assertThat(
            AgentExplain.text(ExplainRecoveryResponse.newBuilder().addRemarks("No agent.").build()))
        .isEqualTo("No agent.");
  }
}
