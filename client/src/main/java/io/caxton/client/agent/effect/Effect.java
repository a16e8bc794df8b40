package io.caxton.client.agent.effect;

import static io.caxton.v1.EffectState.EFFECT_STATE_FAILED;

import com.google.protobuf.ByteString;
import io.caxton.client.QuotaExceeded;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Suspended;
import io.caxton.client.agent.failure.Classification;
import io.caxton.client.agent.failure.Classifier;
import io.caxton.client.agent.failure.Failure;
import io.caxton.client.agent.failure.Kind;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.EndEffect;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Takes one effect from its recorded state to its outcome. */
final class Effect {
  /** A failure with this prefix is not retried. */
  private static final String FAILED_BY = "failed, says ";

  private static final String REPEATED = "repeated with the same key";
  private static final long STRAGGLER_MILLIS = 60_000;

  private final Invocation live;
  private final Operation operation;
  private final String key;
  private final EffectPolicy policy;
  private final EffectCall<ByteString> call;
  private final Tries tries;
  private final TryPauses pauses;

  /** Distinguishes these intents from those of an earlier try of an enclosing step. */
  private final long token = Journal.newToken();

  /** What the code returned, by the bytes that the cluster stores for it. */
  private Map<ByteString, ByteString> returned = Map.of();

  private Optional<Exception> error = Optional.empty();
  private Optional<Duration> retryAfter = Optional.empty();
  private int unknowns;

  Effect(Operation operation, EffectPolicy policy, EffectCall<ByteString> call) {
    live = operation.scope.live;
    this.operation = operation;
    key = operation.key;
    this.policy = policy;
    this.call = call;
    tries = new Tries(operation, policy);
    pauses = new TryPauses(live, operation);
    operation.says = policy.says();
    live.arguments.note(operation, call);
    if (call instanceof AdapterCall adapter && adapter.isPredetermined()) {
      synchronized (live.lock) {
        operation.origin = operation.origin.toBuilder().setPredetermined(true).build();
      }
    }
  }

  RecordedEffect run() {
    if (isCautious()) {
      live.history.inDoubt.remove(key); // It is repeated only if it did not act.
    }
    RecordedEffect entry = live.history.find(key).orElse(RecordedEffect.getDefaultInstance());
    if (live.history.pausedTry(key) == entry.getTries()) {
      unknowns = Math.min(entry.getUnknowns(), triesMax() - 1);
    }
    for (; !History.isDone(entry); entry = live.history.entries.get(key)) {
      if (entry.getState() == EFFECT_STATE_FAILED && isExhausted(entry)) {
        operation.failure = live.adapters.failed(loaded(entry), call);
        return entry;
      }
      live.journal.log.beforeCall(key);
      tries.admit();
      switch (entry.getState()) {
        case EFFECT_STATE_FAILED -> afterFailure(entry);
        case EFFECT_STATE_UNKNOWN -> afterUnknown(entry);
        default -> attempt(1, "");
      }
    }
    entry = loaded(entry);
    if (policy.says()) {
      live.output.sayResult(entry);
    }
    if (call instanceof AdapterCall adapter) {
      live.adapters.returned(key, adapter);
    }
    return entry;
  }

  private RecordedEffect loaded(RecordedEffect entry) {
    ByteString own = returned.get(entry.getResult());
    return own == null
        ? Results.loaded(live, entry)
        : Results.withResult(entry, live.references().asRead(own));
  }

  private int triesMax() {
    return retryAfter.isPresent() ? policy.triesWithRetryAfter() : policy.tries();
  }

  private boolean isCautious() {
    return policy.hold().isPresent() || policy.lookUp().isPresent();
  }

  private boolean isExhausted(RecordedEffect entry) {
    if (entry.getFailure().isEmpty()) {
      return false;
    }
    retryAfter = Results.read(entry).retryAfter();
    return entry.getFailures() == 0
        ? call instanceof AdapterCall adapter && AdapterOutcomes.hasReacted(live, entry, adapter)
        : entry.getFailures() >= triesMax() || entry.getFailure().startsWith(FAILED_BY);
  }

  private void afterFailure(RecordedEffect entry) {
    if (entry.getFailures() > 0 && !entry.getFailure().isEmpty()) {
      pauses.backOff(entry.getTries(), tries.pauseMillis(entry.getFailures(), retryAfter));
    } else {
      error.flatMap(RetryRequests::asksForLater).ifPresent(tries::postpone);
    }
    attempt(entry.getTries() + 1, "");
  }

  private void afterUnknown(RecordedEffect entry) {
    int number = entry.getTries();
    if (entry.getFailure().startsWith(UnusableResult.PREFIX)) {
      Optional<ByteString> kept = UnusableResult.recover(call, entry);
      if (kept.isPresent()) {
        done(new EffectTry(operation, number), kept.get(), "done, says the kept result");
      } else if (!isFound(number)) {
        throw unusable(entry.getFailure());
      }
    } else if (policy.hold().isPresent()) {
      askPerson(new EffectTry(operation, number), policy.hold().get());
    } else if (!isFound(number) && !(pauseAfterUnknown(number) && isFound(number))) {
      attempt(
          number + 1,
          policy.lookUp().isPresent() ? "repeated: the other side did not have it" : REPEATED);
    }
  }

  /** Returns whether time has passed, in which the call may still have arrived. */
  private boolean pauseAfterUnknown(int number) {
    if (error.isEmpty()) {
      return false;
    }
    Optional<RuntimeException> later = RetryRequests.asksForLater(error.get());
    if (later.isEmpty() && unknowns >= triesMax()) {
      unknowns = 0;
      String doubt =
          "effect '"
              + key
              + "' may have acted, so its outcome is unknown. For a definite rejection, throw"
              + " FinalFailure";
      later =
          Optional.of(
              retryAfter.isPresent()
                  ? RetryAfter.failure(retryAfter.get(), doubt)
                  : new EffectUnknown(doubt, error.get()));
    }
    if (later.isPresent()) {
      tries.postpone(later.get());
      return true;
    }
    long millis = tries.pauseMillis(unknowns, retryAfter);
    pauses.backOff(number, millis);
    return millis > 0;
  }

  private boolean isFound(int number) {
    while (policy.lookUp().isPresent()) {
      tries.stragglers.removeIf(CompletableFuture::isDone);
      Optional<CompletableFuture<?>> running = tries.stragglers.stream().findFirst();
      EffectTry one = new EffectTry(operation, number);
      try {
        Optional<ByteString> found =
            tries.once("look-up", number, () -> policy.lookUp().get().call(one), false, false);
        found.ifPresent(result -> done(one, result, "done, says the other side"));
        if (found.isPresent() || running.isEmpty()) {
          return found.isPresent();
        }
        // A look-up proves nothing while the try that timed out can still make the call.
        pauses.await(running.get(), STRAGGLER_MILLIS);
        if (!running.get().isDone()) {
          throw new EffectFailed(
              key,
              "its outcome is unknown, because its code is still running long after its timeout."
                  + " Give its client a timeout, and resume the run");
        }
      } catch (ExecutionException failed) {
        Throwable cause = failed.getCause();
        String doubt =
            "the external system could not report the outcome of effect '" + key + "': " + cause;
        Optional<Duration> delay = Classifier.classify(cause).retryAfter();
        tries.postpone(
            delay.isPresent()
                ? RetryAfter.failure(delay.get(), doubt)
                : new EffectUnknown(doubt, cause));
      }
    }
    return false;
  }

  private void askPerson(EffectTry one, NewQuestion hold) {
    String text =
        "Nobody knows whether the call '%s' was made (idempotency key %s). If it is done, give its result as the note. %s"
            .formatted(key, one.idempotencyKey(), hold.getText())
            .strip();
    Question question =
        new Delegations(live)
            .answer(
                operation,
                key + "/unknown-" + one.number(),
                hold.toBuilder()
                    .setText(text)
                    .clearChoices()
                    .addAllChoices(List.of("repeat", "done", "failed"))
                    .build());
    error = Optional.empty();
    if (live.history.settled(key).isPresent()) {
      return; // An operator has settled the effect.
    }
    String who =
        question.getState() == QuestionState.QUESTION_STATE_ANSWERED
            ? (question.getAnsweredBy().isEmpty() ? "a person" : question.getAnsweredBy())
            : "the default";
    switch (question.getAnswer()) {
      case "repeat" -> attempt(one.number() + 1, "repeated, says " + who);
      case "done" -> {
        ByteString note = question.getNoteBytes();
        if (call instanceof UnusableResult.Reader reader) {
          reader.rejectNote(note).ifPresent(unfit -> threw(one, unfit, true));
        }
        done(one, note, "done, says " + who);
      }
      default ->
          one.end(
              EFFECT_STATE_FAILED,
              EndEffect.newBuilder().setSettled(FAILED_BY + who).setFailure(FAILED_BY + who));
    }
  }

  /** Makes the call if the cluster lets this try begin. */
  private void attempt(int number, String settled) {
    live.arguments.check(operation);
    synchronized (live.lock) {
      if (live.history.find(operation.key).isEmpty()) {
        live.root.queue().checkCall(operation);
        if (operation.origin.getInsertedAt() > 0) {
          operation.scope.queue().beforeInsertedEffect(operation);
        }
        live.substitutions.before(operation);
      }
    }
    live.drain.pass(operation, policy);
    RunItem.Builder intent =
        RunItem.newBuilder()
            .setToken(token)
            .setBegin(
                BeginEffect.newBuilder()
                    .setNumber(number)
                    .setSettled(settled)
                    .addAllCharges(policy.charges()));
    if (!pauses
        .untilAccepted(policy.charges(), () -> Results.write(operation, intent))
        .getBegun()) {
      return;
    }
    EffectTry one = new EffectTry(operation, number);
    boolean inDoubt = settled.equals(REPEATED);
    // The worker stops its runs on another thread, which may not have reached this one yet.
    live.interrupted();
    if (operation.stopped.isDone() && !inDoubt) {
      notMade(one);
      throw new Dropped();
    }
    try {
      done(one, tries.once("effect", number, () -> invoke(one), false, true), "");
    } catch (ExecutionException failed) {
      threw(one, (Exception) failed.getCause(), inDoubt);
    } catch (Dropped dropped) {
      // Without a cache, every wait unwinds the code. Its repetition must still be able to fail.
      RuntimeException end = live.scheduler.ended.getNow(null);
      if ((end instanceof Suspended || end instanceof RetryAfter)
          && !live.host.hasCache()
          && !inDoubt
          && !isCautious()) {
        one.endUncounted();
      }
      throw dropped;
    }
  }

  private ByteString invoke(EffectTry one) throws Exception {
    ByteString result = Objects.requireNonNullElse(call.call(one), ByteString.EMPTY);
    live.observer.called(key, result);
    return result;
  }

  private void threw(EffectTry one, Exception thrown, boolean inDoubt) {
    if (thrown instanceof UnusableResult result) {
      one.endUnusable(result);
      throw unusable(result.getMessage());
    }
    Classification verdict = Classifier.classify(thrown);
    Optional<RuntimeException> later = RetryRequests.asksForLater(thrown);
    error = Optional.of(thrown);
    retryAfter = verdict.retryAfter();
    boolean mayHaveActed =
        verdict.kind() == Kind.UNKNOWN
            || (verdict.kind() == Kind.SUSPECT && isCautious())
            || later.orElse(null) instanceof QuotaExceeded
            || RetryRequests.unreadable(thrown).isPresent();
    boolean free = Classifier.wasTurnedAway(thrown) && !live.output.hasText(key);
    if (call instanceof AdapterCall adapter
        && (adapter.neverStarted(thrown)
            || (adapter.isRejection(thrown) && !mayHaveActed && later.isEmpty()))) {
      failed(one, thrown, FAILED_BY + "the tool: ");
    } else if (verdict.kind() != Kind.FINAL && (inDoubt || mayHaveActed)) {
      unknowns++;
      boolean turnedAway = inDoubt && free;
      if (turnedAway) {
        one.refund(policy.charges());
      }
      one.endUnknown(turnedAway);
    } else if (later.isPresent()) {
      notMade(one);
    } else {
      if (free) {
        one.refund(policy.charges());
      }
      failed(
          one,
          thrown,
          triesMax() > 1
                  && (verdict.kind() == Kind.FINAL
                      || policy.retryIf().filter(test -> !test.test(thrown)).isPresent())
              ? FAILED_BY + "the handler: "
              : "");
    }
  }

  private void failed(EffectTry one, Exception thrown, String prefix) {
    EndEffect.Builder end = EndEffect.newBuilder().setFailure(Results.shortened(prefix + thrown));
    if (call instanceof AdapterCall adapter) {
      ByteString detail = adapter.encodeFailure(thrown);
      ByteString slim = Results.slim(live, detail);
      end.setResult(slim.size() > Results.SMALL_BYTES_MAX ? ByteString.EMPTY : slim);
      returned = Map.of(end.getResult(), detail);
    } else {
      end.setResult(ByteString.copyFrom(Failure.record(thrown)));
    }
    one.end(EFFECT_STATE_FAILED, end);
  }

  private void notMade(EffectTry one) {
    one.refund(policy.charges());
    one.endUncounted();
  }

  private void done(EffectTry one, ByteString result, String settled) {
    try {
      returned = Map.of(one.endDone(result, settled), result);
    } catch (UnusableResult tooLarge) {
      threw(one, tooLarge, true);
    }
  }

  private EffectFailed unusable(String failure) {
    return new EffectFailed(
        key,
        failure
            + ". The call will not be repeated. Correct the handler, give the effect its result"
            + " with 'caxton effect settle' if the kept one does not fit, and resume the run");
  }
}
