package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.trace.CurrentTrace;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Tries one step until it has an outcome, and records that outcome in one write. */
final class StepTries {
  private static final System.Logger LOG = System.getLogger("io.caxton.client.agent");
  private static final String CANCELLED = "cancelled by the handler";

  private enum Stop {
    CANCEL,
    ABANDON
  }

  private final LiveRun run;
  private final TryScope parent;
  private final String key;
  private final EffectPolicy policy;
  private final Callable<ByteString> body;
  private final CompletableFuture<Stop> stop = new CompletableFuture<>();
  private final long begunNanos = System.nanoTime();
  private int tries;

  StepTries(
      LiveRun run, TryScope parent, String key, EffectPolicy policy, Callable<ByteString> body) {
    this.run = run;
    this.parent = parent;
    this.key = key;
    this.policy = policy;
    this.body = body;
  }

  /** A redrive resets the count of failures, which gives a failed step new tries. */
  Optional<RecordedEffect> recorded() {
    return run.history
        .settled(key)
        .map(StepTries::markCancelled)
        .filter(
            entry -> HistoryCache.isDone(entry) || entry.getFailures() > 0 || entry.getCancelled());
  }

  private static RecordedEffect markCancelled(RecordedEffect entry) {
    return entry.getFailure().equals(CANCELLED)
        ? entry.toBuilder().setCancelled(true).build()
        : entry;
  }

  void cancel() {
    stop.complete(Stop.CANCEL);
  }

  /** Stops the step without recording an outcome. */
  void abandon() {
    stop.complete(Stop.ABANDON);
  }

  RecordedEffect run(boolean async) {
    run.log().beforeStep(key);
    while (!stop.isDone()) {
      run.requireRunning(parent);
      tries++;
      TryScope scope = run.open(parent, key);
      ByteString result;
      try {
        result =
            async || policy.timeout().isPresent() ? onOwnThread(scope) : run.inside(scope, body);
      } catch (Exception thrown) {
        if (!stop.isDone() && !pauseForRetry(thrown)) {
          LOG.log(System.Logger.Level.WARNING, "step '" + key + "' failed on try " + tries, thrown);
          return record(
              RecordStep.newBuilder().setFailure(EffectTries.shortened(thrown.toString())));
        }
        continue;
      } finally {
        run.close(scope);
      }
      if (scope.incomplete || scope.doubtful) {
        run.requireActive(parent);
      }
      return record(RecordStep.newBuilder().setResult(run.references().slim(result)));
    }
    return stop.join() == Stop.CANCEL
        ? record(RecordStep.newBuilder().setFailure(CANCELLED))
        : RecordedEffect.newBuilder().setKey(key).setCancelled(true).build();
  }

  /** Code that ignores its interrupt is left behind, so it cannot block the run. */
  private ByteString onOwnThread(TryScope scope) throws Exception {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    FutureTask<ByteString> task = new FutureTask<>(() -> run.inside(scope, body));
    Thread.startVirtualThread(
        CurrentTrace.OF_PROGRAM.carry(
            () -> {
              task.run();
              ended.complete(null);
            }));
    long millis = policy.timeout().map(Duration::toMillis).orElse(Long.MAX_VALUE);
    try {
      CompletableFuture.anyOf(ended, stop).get(millis, TimeUnit.MILLISECONDS);
      return task.get(0, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new TimeoutException("no result within " + millis + " ms");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof Exception thrown ? thrown : e;
    } finally {
      scope.close();
      task.cancel(true);
    }
  }

  /** Returns false if the exception is the step's outcome, and throws if it ends the attempt. */
  private boolean pauseForRetry(Exception thrown) {
    if (thrown instanceof InterruptedException || run.isStopped()) {
      throw run.interrupted(parent);
    }
    run.requireActive(parent);
    if (thrown instanceof FinalFailure) {
      return false;
    }
    Optional<RetryAfter> later = RetryRequests.in(thrown);
    if (later.isPresent()) {
      throw later.get();
    }
    if (tries >= policy.tries()) {
      return false;
    }
    try {
      stop.get(EffectTries.pauseMillis(policy, tries), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw run.interrupted(parent);
    } catch (ExecutionException | TimeoutException elapsed) {
      // The pause is over.
    }
    return true;
  }

  private RecordedEffect record(RecordStep.Builder step) {
    step.setTries(tries)
        .setDurationMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos));
    return markCancelled(write(run, key, step));
  }

  /** Returns the outcome that the cluster has, which is an earlier one if the key was recorded. */
  static RecordedEffect write(LiveRun run, String key, RecordStep.Builder step) {
    RecordedEffect entry = run.send(run.item(key).setStep(step)).getEffect();
    if (!entry.getKey().isEmpty()) {
      return run.history.accept(entry);
    }
    return run.history.put(
        entry.toBuilder()
            .setKey(key)
            .setKind(step.getValue() ? EntryKind.ENTRY_KIND_VALUE : EntryKind.ENTRY_KIND_STEP)
            .setResult(step.getResult())
            .setFailure(step.getFailure())
            .setFailures(step.getFailure().isEmpty() ? 0 : 1)
            .build());
  }
}
