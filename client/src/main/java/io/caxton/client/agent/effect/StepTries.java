package io.caxton.client.agent.effect;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.failure.Classifier;
import io.caxton.client.agent.failure.Failure;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/** Tries one step until it has an outcome, and records that outcome in one write. */
final class StepTries {
  private static final String CANCELLED = "cancelled by the handler";

  private final Invocation live;
  private final Operation operation;
  private final EffectPolicy policy;
  private final Callable<ByteString> body;

  /** Whether the handler can cancel it or leave it behind. */
  private final boolean started;

  private final RecordStep.Builder record = RecordStep.newBuilder();
  private ByteString given = ByteString.EMPTY;

  StepTries(Operation operation, EffectPolicy policy, Callable<ByteString> body, boolean started) {
    live = operation.scope.live;
    this.operation = operation;
    this.policy = policy;
    this.body = body;
    this.started = started;
  }

  RecordedEffect run() {
    RecordedEffect entry =
        live.history.settled(operation.key).orElse(RecordedEffect.getDefaultInstance());
    // A redrive resets the count of failures, which gives a failed step new tries.
    if (!History.isDone(entry) && entry.getFailures() == 0 && !isCancelled(entry)) {
      produce(entry.getTries());
      Results.write(operation, RunItem.newBuilder().setStep(record));
      entry = live.history.entries.get(operation.key);
      if (History.isDone(entry) && entry.getResult().equals(record.getResult())) {
        return Results.withResult(entry, live.references().asRead(given));
      }
    }
    if (entry.getFailure().startsWith(UnusableResult.PREFIX)) {
      throw new FinalFailure(entry.getFailure() + ". Correct the handler, and resume the run");
    }
    return isCancelled(entry)
        ? entry.toBuilder().setCancelled(true).build()
        : Results.loaded(live, entry);
  }

  private static boolean isCancelled(RecordedEffect entry) {
    return entry.getCancelled() || entry.getFailure().equals(CANCELLED);
  }

  private void produce(int redrivenTries) {
    Callable<ByteString> code = live.journal.log.stepCode(operation.key, body);
    long begun = Threads.millis();
    try {
      tryUntilOutcome(code, redrivenTries);
    } catch (UnusableResult unusable) {
      record.setFailure(unusable.getMessage()).setResult(unusable.kept);
    } catch (Dropped dropped) {
      if (!started
          || operation.abandoned
          || !operation.stopped.isDone()
          || operation.scope.closed) {
        throw dropped;
      }
      record.setFailure(CANCELLED);
    }
    record.setDurationMillis(Threads.millis() - begun);
  }

  private void tryUntilOutcome(Callable<ByteString> code, int redrivenTries) {
    Tries tries = new Tries(operation, policy);
    int failures = Math.max(0, live.history.pausedTry(operation.key) - redrivenTries);
    while (true) {
      tries.admit();
      // An eviction would lose the count of tries, so only the first one waits.
      if (failures == 0) {
        new TryPauses(live, operation).untilResumed();
      }
      live.drain.pass(operation, policy);
      record.setTries(failures + 1);
      Optional<ByteString> kept =
          live.history.find(operation.key).flatMap(entry -> UnusableResult.recover(body, entry));
      Exception error;
      try {
        given =
            kept.isPresent()
                ? kept.get()
                : tries.once("step", redrivenTries + failures + 1, code, started, true);
        if (live.observer.losesResult(operation.key)) {
          continue;
        }
        record.setResult(Results.store(live, given));
        return;
      } catch (ExecutionException failed) {
        error = (Exception) failed.getCause();
      }
      Throwables.throwIfInstanceOf(error, UnusableResult.class);
      Optional<RuntimeException> later = RetryRequests.asksForLater(error);
      if (later.isPresent()) {
        tries.postpone(later.get());
      } else if (++failures >= policy.tries() || tries.isFinal(error)) {
        Invocation.LOG.log(
            Level.WARNING, "step '" + operation.key + "' failed on try " + failures, error);
        record
            .setFailure(Results.shortened(error.toString()))
            .setResult(ByteString.copyFrom(Failure.record(error)));
        return;
      } else {
        new TryPauses(live, operation)
            .backOff(
                redrivenTries + failures,
                tries.pauseMillis(failures, Classifier.classify(error).retryAfter()));
      }
    }
  }
}
