package io.caxton.client.agent.effect;

import io.caxton.client.agent.RetryAfter;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.RunResult;
import java.time.Duration;
import java.util.function.Function;

/** Translates items for a cluster below feature level 12, which does not order outcomes. */
record OlderCluster(Function<RunItem, RunResult> send) {
  RunResult record(RunItem item) {
    RunItem.Builder plain = item.toBuilder().clearOrigin().clearAwaits().clearUnread();
    if (plain.hasPart()) {
      plain.getPartBuilder().clearSpans();
    }
    if (plain.hasEnd()) {
      plain.getEndBuilder().clearCostKnown();
    }
    RunResult.Builder result =
        plain.getActionCase() == RunItem.ActionCase.ACTION_NOT_SET
            ? RunResult.newBuilder()
            : send.apply(plain.build()).toBuilder();
    AwaitOutcomes awaits = item.getAwaits();
    boolean suspends = awaits.hasSuspend() && !awaits.getSuspend().getCached();
    if (suspends && awaits.getSuspend().getWakeMillis() > 0) {
      throw RetryAfter.release(
          Duration.ofMillis(awaits.getSuspend().getWakeMillis()), awaits.getSuspend().getReason());
    }
    for (String key : awaits.getKeysList()) {
      RecordedEffect entry =
          send.apply(plain.clearAction().setKey(key).setWait(suspends).setPoll(!suspends).build())
              .getEffect();
      if (History.isSettled(entry)) {
        return result.setOutcomes(RunOutcomes.newBuilder().addEntries(entry)).build();
      }
    }
    return (suspends ? result.setWaitsFor("its release") : result).build();
  }
}
