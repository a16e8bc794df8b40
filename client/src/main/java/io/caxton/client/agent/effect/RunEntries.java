package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The steps, values, waits and races of a {@link LiveRun}, in bytes. Settled entries cost no write.
 */
public final class RunEntries {
  private static final long POLL_MILLIS_MIN = 20;
  private static final long POLL_MILLIS_MAX = 500;

  private final LiveRun run;
  private final HistoryCache history;

  public RunEntries(LiveRun run) {
    this.run = run;
    history = run.history;
  }

  public RecordedEffect step(String given, EffectPolicy policy, Callable<ByteString> body) {
    String key = run.takeEntry(given, EntryKind.ENTRY_KIND_STEP);
    StepTries step = new StepTries(run, run.scope(), key, policy, body);
    return guarded(key, () -> loaded(step.recorded().orElseGet(() -> step.run(false))));
  }

  public StartedEntry startStep(String given, EffectPolicy policy, Callable<ByteString> body) {
    String key = run.takeEntry(given, EntryKind.ENTRY_KIND_STEP);
    TryScope scope = run.scope();
    StepTries step = new StepTries(run, scope, key, policy, body);
    scope.steps.add(step);
    CompletableFuture<RecordedEffect> outcome =
        step.recorded()
            .map(entry -> CompletableFuture.completedFuture(guarded(key, () -> loaded(entry))))
            .orElseGet(() -> run.async(key, () -> loaded(step.run(true))));
    return new StartedEntry.Local(
        key,
        outcome,
        step::cancel,
        () -> {
          scope.racers.add(step);
          outcome.whenComplete((entry, failure) -> scope.racers.remove(step));
        });
  }

  public StartedEntry startEffect(String given, EffectPolicy policy, EffectCall<ByteString> call) {
    String key = run.scope().prefix + given;
    return new StartedEntry.Local(
        key,
        run.effectAsync(given, policy, call)
            .thenApply(result -> RecordedEffect.newBuilder().setKey(key).setResult(result).build()),
        () -> {
          throw run.fail(
              new FinalFailure(
                  "effect '"
                      + key
                      + "' cannot be cancelled, because its outcome would be unknown. Use a step or"
                      + " EffectPolicy.timeout"));
        },
        () -> {});
  }

  /** Returns the recorded value, or records a new one. */
  public RecordedEffect value(String given, Supplier<String> fresh) {
    String key = run.takeEntry(given, EntryKind.ENTRY_KIND_VALUE);
    return guarded(
        key,
        () ->
            history
                .settled(key)
                .filter(HistoryCache::isDone)
                .orElseGet(
                    () ->
                        StepTries.write(
                            run,
                            key,
                            RecordStep.newBuilder()
                                .setValue(true)
                                .setResult(ByteString.copyFromUtf8(fresh.get())))));
  }

  /** Returns the cluster's time when the key was first recorded. */
  public long wallMillis(String given) {
    RecordedEffect entry = value(given, () -> "");
    return entry.getEndedWallMillis() != 0
        ? entry.getEndedWallMillis()
        : guarded(entry.getKey(), () -> history.read(entry.getKey())).getEndedWallMillis();
  }

  /** Whether an earlier invocation of the handler recorded something beyond this point. */
  public boolean isReplaying() {
    return history.hasUnreachedEntries();
  }

  /**
   * Starts a sleep, signal, child, question or cleanup, unless it exists.
   *
   * @param wait whether the same write also waits for it
   */
  public StartedEntry start(String given, EntryKind kind, RunItem.Builder action, boolean wait) {
    String key = run.takeEntry(given, kind);
    boolean exists =
        history
            .find(key)
            .filter(
                entry ->
                    HistoryCache.hasSameTerms(entry.getQuestion().getAsked(), action.getQuestion()))
            .isPresent();
    if (!exists) {
      guarded(
          key,
          () -> {
            RunItem.Builder item = run.item(key).mergeFrom(run.references().slim(action.build()));
            return wait ? poll(() -> Optional.of(item.setWait(true))) : write(item);
          });
    }
    return new StartedEntry.Remote(key);
  }

  /** Returns the settled entry, or suspends the run. */
  public RecordedEffect await(StartedEntry entry) {
    run.requireActive();
    String key = entry.key();
    if (entry instanceof StartedEntry.Local local) {
      awaitEnd(local);
      if (local.outcome().isCompletedExceptionally()
          && local.outcome().exceptionNow() instanceof RuntimeException failure) {
        throw failure;
      }
      return local.outcome().join();
    }
    return guarded(
        key,
        () ->
            loaded(
                history
                    .settled(key)
                    .orElseGet(() -> poll(() -> Optional.of(run.item(key).setWait(true))))));
  }

  public void cancel(StartedEntry entry) {
    run.requireActive();
    if (entry instanceof StartedEntry.Local local) {
      local.cancel().run();
      awaitEnd(local);
    } else if (history.settled(entry.key()).isEmpty()) {
      guarded(entry.key(), () -> write(run.item(entry.key()).setCancel(true)));
    }
  }

  /** Returns the index of the member that was ready first. */
  public int any(String given, List<StartedEntry> members) {
    locals(members).forEach(local -> local.enterRace().run());
    String key = run.takeEntry(given, EntryKind.ENTRY_KIND_ANY);
    return guarded(
        key,
        () -> {
          if (members.isEmpty()) {
            throw new FinalFailure("race '" + key + "' needs at least one member");
          }
          String winner =
              history.settled(key).orElseGet(() -> poll(() -> race(key, members))).getWinner();
          int index = members.stream().map(StartedEntry::key).toList().indexOf(winner);
          if (index < 0) {
            throw new FinalFailure(
                "race '"
                    + key
                    + "' was won by '"
                    + winner
                    + "', which is no longer one of its members. Give the changed race a new key");
          }
          readOutcomes(List.of(members.get(index)));

          return index;
        });
  }

  /** The cluster decides among its own entries and the local ones that have finished. */
  private Optional<RunItem.Builder> race(String key, List<StartedEntry> members) {
    List<String> ready =
        members.stream().filter(member -> !isRunning(member)).map(StartedEntry::key).toList();
    return ready.isEmpty()
        ? Optional.empty()
        : Optional.of(
            run.item(key)
                .setJoin(JoinEntries.newBuilder().addAllKeys(ready))
                .setWait(ready.size() == members.size()));
  }

  private boolean isRunning(StartedEntry member) {
    return member instanceof StartedEntry.Local local
        && !local.outcome().isDone()
        && history.find(local.key()).filter(HistoryCache::isDone).isEmpty();
  }

  public void all(String given, List<StartedEntry> members) {
    String key = run.takeEntry(given, EntryKind.ENTRY_KIND_ALL);
    locals(members).forEach(this::awaitEnd);
    if (members.isEmpty() || history.settled(key).isPresent()) {
      return;
    }
    JoinEntries.Builder join = JoinEntries.newBuilder().setAll(true);
    members.forEach(member -> join.addKeys(member.key()));
    guarded(
        key,
        () -> {
          RecordedEffect joined =
              poll(() -> Optional.of(run.item(key).setJoin(join).setWait(true)));
          readOutcomes(members);
          return joined;
        });
  }

  private void readOutcomes(List<StartedEntry> members) {
    history.readUnsettled(
        members.stream()
            .filter(StartedEntry.Remote.class::isInstance)
            .map(StartedEntry::key)
            .toList());
  }

  private static Stream<StartedEntry.Local> locals(List<StartedEntry> members) {
    return members.stream()
        .filter(StartedEntry.Local.class::isInstance)
        .map(StartedEntry.Local.class::cast);
  }

  private void awaitEnd(StartedEntry.Local local) {
    try {
      local.outcome().get();
    } catch (InterruptedException e) {
      throw run.interrupted(run.scope());
    } catch (ExecutionException failed) {
      run.requireActive();
    }
  }

  /**
   * Sends the item and suspends the run unless its entry is settled. While steps or effects are
   * running, the task cannot be released, so the item is repeated instead.
   */
  private RecordedEffect poll(Supplier<Optional<RunItem.Builder>> next) {
    TryScope scope = run.scope();
    for (long millis = POLL_MILLIS_MIN; ; millis = Math.min(2 * millis, POLL_MILLIS_MAX)) {
      scope.asyncEnded.drainPermits();
      boolean busy = scope.isBusy();
      Optional<RunItem.Builder> item = next.get();
      run.requireRunning(scope);
      if (item.isPresent()) {
        RecordedEffect entry =
            busy
                ? history.accept(run.send(item.get().clone().clearWait().setPoll(true)).getEffect())
                : write(item.get());
        if (HistoryCache.isSettled(entry)) {
          return entry;
        }
      }
      try {
        scope.asyncEnded.tryAcquire(millis, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        throw run.interrupted(scope);
      }
    }
  }

  private RecordedEffect write(RunItem.Builder item) {
    return history.accept(run.begin(run.scope(), item).getEffect());
  }

  private RecordedEffect loaded(RecordedEffect entry) {
    return entry.toBuilder().setResult(run.references().load(entry.getResult())).build();
  }

  private <T> T guarded(String key, Supplier<T> work) {
    return run.guarded(
        key,
        () -> {
          try {
            return work.get();
          } catch (CaxtonException rejected) {
            throw rejected.reason() == ErrorReason.INVALID_ARGUMENT
                ? new FinalFailure("'" + key + "' was rejected: " + rejected.getMessage(), rejected)
                : rejected;
          }
        });
  }
}
