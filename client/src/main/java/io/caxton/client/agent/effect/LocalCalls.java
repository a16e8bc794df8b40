package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** The steps, effects and recorded values of a run, in bytes. */
public final class LocalCalls {
  private final Invocation live;
  private final Operations operations;

  LocalCalls(Invocation live) {
    this.live = live;
    operations = new Operations(live);
  }

  public RecordedEffect step(String key, EffectPolicy policy, Callable<ByteString> body) {
    Operation operation = live.begin(key, EntryKind.ENTRY_KIND_STEP);
    return operations.call(operation, new StepTries(operation, policy, body, false)::run);
  }

  public Operation startStep(String key, EffectPolicy policy, Callable<ByteString> body) {
    Operation operation = live.begin(key, EntryKind.ENTRY_KIND_STEP);
    return operations.start(operation, new StepTries(operation, policy, body, true)::run);
  }

  public Operation startEffect(String key, EffectPolicy policy, EffectCall<ByteString> call) {
    Operation operation = live.begin(key, EntryKind.ENTRY_KIND_EFFECT);
    return operations.start(operation, new Effect(operation, policy, call)::run);
  }

  /** Returns the recorded value, or records a new one. */
  public RecordedEffect value(String key, Supplier<String> fresh) {
    return record(live.begin(key, EntryKind.ENTRY_KIND_VALUE), fresh);
  }

  /** Records 0 instead of {@code current} if the run passed this point before it had a marker. */
  public int version(String key, int current) {
    live.load();
    synchronized (live.lock) {
      live.check(live.scope());
      if (new VersionMarkers(live).isPassed(live.keySpace().prefix + Keys.escape(key))) {
        return 0;
      }
    }
    Operation operation = live.begin(key, EntryKind.ENTRY_KIND_VALUE);
    synchronized (live.lock) {
      operation.scope.queue().addMarker(operation);
    }
    Supplier<String> fresh =
        () -> {
          synchronized (live.lock) {
            boolean passed =
                operation.origin.getInsertedAt() > 0
                    || live.history.hasUnreached(live.keySpace().prefix)
                    || live.history.mayRepeatOldCall(live.keySpace().prefix);
            return Integer.toString(passed ? 0 : current);
          }
        };
    return Integer.parseInt(record(operation, fresh).getResult().toStringUtf8());
  }

  private RecordedEffect record(Operation operation, Supplier<String> fresh) {
    return operations.call(
        operation,
        () -> {
          if (live.history.find(operation.key).filter(History::isDone).isEmpty()) {
            new TryPauses(live, operation).admit();
            Results.write(
                operation,
                RunItem.newBuilder()
                    .setStep(
                        RecordStep.newBuilder()
                            .setValue(true)
                            .setResult(ByteString.copyFromUtf8(fresh.get()))));
          }
          return live.history.entries.get(operation.key);
        });
  }
}
