package io.caxton.client.agent.effect;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class PaceTest {
  @Test
  void shouldDelayOnlyAFewOfManySleepingBranches() {
    Scope scope = new Scope(null, "");
    Pace pace = new Pace(scope, 0);
    Operation next = new Operation(scope, "step", EntryKind.ENTRY_KIND_STEP);
    next.outcome = RecordedEffect.getDefaultInstance();
    Thread branch =
        Thread.startVirtualThread(() -> LockSupport.parkNanos(TimeUnit.HOURS.toNanos(1)));
    while (branch.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    int delayed = 0;
    for (int i = 0; i < 1_000; i++) {
      pace.delivered(next);
      scope.activity.enter(branch);
      delayed += pace.isEarly(next) ? 1 : 0;
    }
    branch.interrupt();
    assertThat(delayed).isBetween(1, 50);
  }
}
