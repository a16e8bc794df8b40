package io.caxton.client.agent.effect;

import io.caxton.client.DefiniteFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.TaskOutcome;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The questions and groups of the byte-level API, whose outcomes the cluster does not number. */
record Delegations(Invocation live) {
  Question ask(String given, NewQuestion question) {
    Operation operation = live.claim(given, EntryKind.ENTRY_KIND_QUESTION);
    return call(operation, () -> answer(operation, operation.key, question));
  }

  List<TaskOutcome> delegate(String given, NewGroup group) {
    Operation operation = live.claim(given, EntryKind.ENTRY_KIND_GROUP);
    return call(
        operation,
        () ->
            recordedOutcomes(operation.key).orElseGet(() -> submit(operation, group)).stream()
                .map(
                    outcome ->
                        outcome.toBuilder()
                            .setFailureBytes(live.envelopes().require(outcome.getFailureBytes()))
                            .setResult(live.references().load(outcome.getResult()))
                            .build())
                .toList());
  }

  /** Beside other branches, a recorded value gives the outcome a place in the order. */
  private <T> T call(Operation operation, Supplier<T> work) {
    boolean concurrent = isConcurrent(operation.scope);
    T outcome = unordered(operation, work);
    String marker = "caxton-order-" + Keys.digest(operation.key);
    String key = live.keySpace().prefix + marker;
    if (live.history.entries.containsKey(key)
        || ((concurrent || isConcurrent(operation.scope))
            && key.length() <= Keys.CHARACTERS_MAX
            && !live.journal.log.isOlder())) {
      new LocalCalls(live).value(marker, () -> "0");
    }
    return outcome;
  }

  private boolean isConcurrent(Scope scope) {
    synchronized (live.lock) {
      return !Thread.currentThread().equals(scope.main)
          || !scope.waiters.isEmpty()
          || scope.activity.hasOtherThreads();
    }
  }

  private <T> T unordered(Operation operation, Supplier<T> work) {
    Scope scope = operation.scope;
    Waiter waiter;
    synchronized (live.lock) {
      live.check(scope);
      operation.after = live.scheduler.exchange.written;
      operation.caller = Thread.currentThread();
      scope.running.add(operation);
      waiter = new Waiter(scope, () -> {});
      scope.activity.leave(operation.caller);
      scope.activity.unordered++;
      live.foreignWaits.add(waiter);
    }
    try {
      return work.get();
    } catch (Dropped dropped) {
      throw live.isOver(scope)
          ? live.exit(scope)
          : new CancellationException("the thread was interrupted");
    } catch (RuntimeException thrown) {
      // A handler may catch the cluster's rejection of its question or group.
      throw thrown instanceof DefiniteFailure ? thrown : live.fail(thrown, scope);
    } finally {
      synchronized (live.lock) {
        scope.running.remove(operation);
        scope.activity.unordered--;
        operation.ended.complete(null);
        waiter.wake();
        live.scheduler.advance(scope);
      }
      waiter.await(() -> {});
    }
  }

  Question answer(Operation operation, String key, NewQuestion asked) {
    return derived(key, EntryKind.ENTRY_KIND_QUESTION)
        .filter(History::isDone)
        .map(RecordedEffect::getQuestion)
        .filter(question -> Waits.hasSameTerms(question.getAsked(), asked))
        .findFirst()
        .orElseGet(
            () ->
                live.journal.log.question(
                    decided(operation, RunItem.newBuilder().setKey(key).setAsk(asked))));
  }

  private List<TaskOutcome> submit(Operation operation, NewGroup group) {
    NewGroup traced =
        group.toBuilder()
            .clearTasks()
            .addAllTasks(
                group.getTasksList().stream().map(operation.scope.trace()::passTo).toList())
            .build();
    return live.journal.log.outcomes(
        decided(
            operation,
            RunItem.newBuilder()
                .setKey(operation.key)
                .setDelegate(live.references().slim(traced))));
  }

  /** Returns the id of the question or group once it is decided. */
  private String decided(Operation operation, RunItem.Builder item) {
    TryPauses pauses = new TryPauses(live, operation);
    live.scheduler.advance(operation.scope);
    pauses.await(operation.after, Threads.FOREVER);
    return pauses
        .untilAccepted(item.getKey(), () -> live.holding(0, () -> live.journal.send(item)))
        .getChildId();
  }

  private Optional<List<TaskOutcome>> recordedOutcomes(String key) {
    return derived(key, EntryKind.ENTRY_KIND_GROUP)
        .filter(History::isSettled)
        .findFirst()
        .map(
            group ->
                Stream.iterate(0, i -> i + 1)
                    .map(i -> derived(key + '/' + i, EntryKind.ENTRY_KIND_CHILD).findFirst())
                    .takeWhile(Optional::isPresent)
                    .map(child -> outcome(child.get()))
                    .toList());
  }

  private static TaskOutcome outcome(RecordedEffect child) {
    TaskState state =
        switch (child.getState()) {
          case EFFECT_STATE_DONE -> TaskState.TASK_STATE_COMPLETED;
          case EFFECT_STATE_FAILED ->
              child.getCancelled() ? TaskState.TASK_STATE_CANCELLED : TaskState.TASK_STATE_DEAD;
          default -> TaskState.TASK_STATE_UNSPECIFIED;
        };
    return TaskOutcome.newBuilder()
        .setTaskId(child.getChildId())
        .setState(state)
        .setResult(child.getResult())
        .setFailure(child.getCancelled() ? "" : child.getFailure())
        .build();
  }

  private Stream<RecordedEffect> derived(String key, EntryKind kind) {
    return live.history.derived.getOrDefault(key, List.of()).stream()
        .filter(entry -> entry.getKind() == kind);
  }
}
