package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.RetryAfter;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.time.Duration;

/**
 * Version markers that new code has put where a concurrent run had already been. Such a marker must
 * not delay its branch, or another branch could overtake it. The methods need the invocation's
 * lock.
 */
record VersionMarkers(Invocation live) {
  /** After the first such marker, further ones need no replay to find them. */
  boolean isPassed(String key) {
    RecordedEffect entry = live.history.entries.get(key);
    if (entry != null) {
      return History.isPassedMarker(entry);
    }
    boolean passed =
        live.scope().isRoot() && live.root.queue().missingTurn() <= live.history.changedAt;
    if (passed) {
      record(key, live.history.changedAt);
    }
    return passed;
  }

  /** Call this only between requests. */
  void restartAfter(String key) {
    live.scheduler.exchange.discard();
    record(key, live.history.seen + 1);
    live.scheduler.fail(RetryAfter.release(Duration.ofMillis(1), "'" + key + "' is new"));
  }

  void record(String key, int changedAt) {
    // The entry counts as nested, so it has no place in the order.
    live.scheduler.exchange.queue(
        RunItem.newBuilder()
            .setKey(key)
            .setOrigin(
                Origin.newBuilder()
                    .setTurn(1)
                    .setScopeLength(key.length())
                    .setInsertedAt(changedAt))
            .setStep(
                RecordStep.newBuilder().setValue(true).setResult(ByteString.copyFromUtf8("0"))));
  }
}
