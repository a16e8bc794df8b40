package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.Generations;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.EffectState;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.ResumeClusterRequest;
import org.junit.jupiter.api.Test;

class RestoredRunsTest extends RunFixture {
  private void restore(RestoreTerms.Builder terms) {
    replica.wallMillis += 5_000;
    Generations.begin(replica.machine, replica.wallMillis, terms.build());
  }

  private String childRunId() {
    send(child("c", false));
    grant = grantChild();
    return send(step("s", "")).getRunId();
  }

  @Test
  void shouldGiveAChildTheSameIdempotencyKeysAgain() {
    RestoredRunsTest original = new RestoredRunsTest();
    original.grantTask();
    restore(RestoreTerms.newBuilder());
    assertThat(resumes()).isTrue();
    assertThat(childRunId()).isNotEmpty().isEqualTo(original.childRunId());
  }

  @Test
  void shouldGrantNothingUntilTheClusterIsResumed() {
    restore(RestoreTerms.newBuilder().setPaused(true));
    assertThat(resumes()).isFalse();
    replica.apply(TestReplica.command(ResumeClusterRequest.newBuilder()));
    assertThat(resumes()).isTrue();
    assertThat(send(begin("pay")).getBegun()).isTrue();
  }

  @Test
  void shouldDoubtOnlyTheEffectsOfRestoredWork() {
    restore(RestoreTerms.newBuilder().setUnknownEffects(true));
    resumes();
    childRunId();
    assertThat(send(begin("pay")).getEffect().getState())
        .isEqualTo(EffectState.EFFECT_STATE_UNKNOWN);
    assertThat(send(item("pay").setBegin(BeginEffect.newBuilder().setNumber(2))).getBegun())
        .isTrue();
    replica.submit("new");
    resumes();
    assertThat(send(begin("pay")).getBegun()).isTrue();
  }

  @Test
  void shouldLetASignalThatIsSentAgainPrecedeItsTimeout() {
    suspend(
        item("go").setReceive(ReceiveSignal.newBuilder().setName("go").setTimeoutMillis(1_000)));
    restore(RestoreTerms.newBuilder().setPaused(true));
    replica.pass(60_000);
    signal("s", "yes");
    assertThat(result("go")).isEqualTo("yes");
  }

  @Test
  void shouldRejectALateResultFromBeforeTheRestore() {
    restore(RestoreTerms.newBuilder());
    assertThat(send(step("s", "stale"), true).hasRefusal()).isTrue();
  }
}
