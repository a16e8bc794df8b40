package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.Grant;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChildDoubtTest extends RunFixture {
  @ParameterizedTest
  @CsvSource({
    "BEGUN,1,true",
    "UNKNOWN,1,true",
    "UNKNOWN,3,true",
    "FAILED,1,false",
    "FAILED,3,false",
    "DONE,1,false"
  })
  void shouldMarkAChildInDoubtUntilItIsResumed(String state, int depth, boolean inDoubt) {
    Deque<Grant> ancestors = new ArrayDeque<>();
    while (ancestors.size() < depth) {
      send(child("c", false));
      ancestors.push(grant);
      grant = grantChild();
    }
    send(begin("pay"));
    if (!state.equals("BEGUN")) {
      send(
          item("pay")
              .setEnd(
                  EndEffect.newBuilder()
                      .setNumber(1)
                      .setState(EffectState.valueOf("EFFECT_STATE_" + state))
                      .setFailure(state.equals("FAILED") ? "declined" : "")));
    }
    while (!ancestors.isEmpty()) {
      kill(grant);
      grant = ancestors.pop();
    }
    assertThat(entry("c").getInDoubt()).isEqualTo(inDoubt);

    kill(grant);
    redrive("t");
    assertThat(entry("c").getState()).isEqualTo(EffectState.EFFECT_STATE_WAITING);
    assertThat(entry("c").getInDoubt()).isFalse();
  }
}
