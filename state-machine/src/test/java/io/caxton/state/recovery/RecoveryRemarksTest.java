package io.caxton.state.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.testing.TestRecoveries;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.Criticality;
import io.caxton.v1.ExplainRecoveryRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an operator reads about an agent's recovery. */
class RecoveryRemarksTest {
  private final TestReplica replica = new TestReplica();
  private final TestRecoveries recoveries = new TestRecoveries(replica);

  @Test
  void shouldMeasureARecoveryByWhatTheAgentsCriticalityAsks() {
    assertThat(remarksAfterASecond("low", Criticality.CRITICALITY_LOW))
        .noneMatch(remark -> remark.contains("last recovery took"));
    assertThat(remarksAfterASecond("normal", Criticality.CRITICALITY_NORMAL))
        .noneMatch(remark -> remark.contains("last recovery took"));
    assertThat(remarksAfterASecond("high", Criticality.CRITICALITY_HIGH))
        .anyMatch(
            remark ->
                remark.contains(
                    "took 1000 ms, which exceeds the recovery time objective of 500 ms (the"
                        + " default"));
  }

  private List<String> remarksAfterASecond(String id, Criticality criticality) {
    BeginRecoveryRequest.Builder beginning = recoveries.beginning(id);
    beginning.getRegistrationBuilder().setCriticality(criticality);
    Agent agent = recoveries.begin(beginning).getAgent();
    replica.apply(TestRecoveries.command(recoveries.committing(agent, 0).setTookMillis(1_000)));
    return RecoveryReads.explain(
            replica.machine.freeze(), ExplainRecoveryRequest.newBuilder().setAgentId(id).build())
        .getRemarksList();
  }
}
