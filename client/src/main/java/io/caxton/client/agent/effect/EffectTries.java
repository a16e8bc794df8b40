package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.agent.Suspended;
import io.caxton.client.trace.CurrentTrace;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunResult;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Takes one effect from where the cluster has it to its end. */
final class EffectTries {
  private static final int FAILURE_CHARACTERS_MAX = 340;
  private static final int RESULT_BYTES_MAX = 1 << 20;

  /** What a cluster accepts at every feature level. */
  private static final int SMALL_RESULT_BYTES_MAX = 256 << 10;

  private static final long PAUSE_MILLIS_MAX = 60_000;
  private static final int STORE_TRIES_MAX = 30;
  private static final String FAILED_BY = "failed, says ";
  private static final String REPEATED = "repeated with the same key";

  private record OneTry(String idempotencyKey, int number, Map<List<String>, Charge> used)
      implements EffectCall.Try {
    @Override
    public void spent(Charge charge) {
      used.put(List.of(charge.getKey(), charge.getUnit()), charge);
    }
  }

  private final LiveRun run;
  private final TryScope parent;
  private final String key;
  private final EffectPolicy policy;
  private final EffectCall<ByteString> call;
  private final Runnable beforeTry;

  /** Tells its intents from those of an earlier try of the enclosing effect. */
  private final long token = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

  private Optional<ByteString> failureDetail = Optional.empty();
  private Exception lastDoubt;
  private String runId = "";
  private Optional<ByteString> result = Optional.empty();
  private int timeouts;
  private int storeFailures;

  EffectTries(
      LiveRun run,
      TryScope parent,
      String key,
      EffectPolicy policy,
      EffectCall<ByteString> call,
      Runnable beforeTry) {
    this.parent = parent;
    this.beforeTry = beforeTry;
    this.run = run;
    this.key = key;
    this.policy = policy;
    this.call = call;
  }

  ByteString run() {
    runId = run.runId();
    // The caller has already looked for a result, so a settled entry is a failure.
    Optional<RecordedEffect> failed = run.history.settled(key);
    failureDetail = failed.map(entry -> run.references().load(entry.getResult()));
    RecordedEffect effect = failed.orElseGet(() -> attempt(1, ""));
    while (effect.getState() != EffectState.EFFECT_STATE_DONE) {
      effect =
          effect.getState() == EffectState.EFFECT_STATE_FAILED
              ? afterFailure(effect)
              : afterUnknown(effect.getTries());
    }
    return result.orElseGet(() -> run.recorded(runId, key));
  }

  private RecordedEffect afterFailure(RecordedEffect effect) {
    run.requireActive(parent);
    int failures = effect.getFailures();
    if (failures >= policy.tries()
        || (failures > 0 && effect.getFailure().startsWith(FAILED_BY))
        || staysFailedAfterRedrive(effect)) {
      throw exhausted(effect);
    }
    if (failures > 0) {
      try {
        Thread.sleep(pauseMillis(policy, failures));
      } catch (InterruptedException e) {
        throw stopped(e);
      }
    }
    return attempt(effect.getTries() + 1, "");
  }

  /** A model that was told of the failure may have repeated the operation under another key. */
  private boolean staysFailedAfterRedrive(RecordedEffect effect) {
    if (effect.getFailures() > 0
        || effect.getFailure().isEmpty()
        || !(call instanceof AdapterCall adapter)) {
      return false;
    }
    List<RecordedEffect> all = run.effects(runId);
    long failedAt = own(all).getEndedPosition();
    return all.stream()
        .filter(
            later ->
                later.getState() == EffectState.EFFECT_STATE_DONE
                    && later.getKind() == EntryKind.ENTRY_KIND_EFFECT
                    && later.getBegunPosition() > failedAt)
        .anyMatch(later -> adapter.reactsToFailure(run.references().load(later.getResult())));
  }

  private EffectFailed exhausted(RecordedEffect effect) {
    EffectFailed failed = new EffectFailed(key, effect.getFailure());
    if (call instanceof AdapterCall adapter) {
      adapter
          .decodeFailure(
              failureDetail.orElseGet(
                  () -> run.references().load(own(run.effects(runId)).getResult())))
          .ifPresent(failed::initCause);
    }
    return failed;
  }

  private RecordedEffect own(List<RecordedEffect> all) {
    return all.stream().filter(effect -> effect.getKey().equals(key)).findFirst().orElseThrow();
  }

  private RecordedEffect afterUnknown(int number) {
    run.requireActive(parent);
    failureDetail = Optional.empty();
    if (policy.hold().isPresent()) {
      return askPerson(number, policy.hold().get());
    }
    Optional<ByteString> found = policy.lookUp().flatMap(lookUp -> askOtherSide(number, lookUp));
    if (found.isPresent()) {
      return done(
          EndEffect.newBuilder().setNumber(number).setSettled("done, says the other side"),
          found.get());
    }
    if (timeouts >= policy.tries()) {
      throw new EffectUnknown(
          "effect '" + key + "' got no response, so its outcome is unknown", lastDoubt);
    }
    return attempt(
        number + 1,
        policy.lookUp().isPresent() ? "repeated: the other side did not have it" : REPEATED);
  }

  private Optional<ByteString> askOtherSide(int number, EffectCall<Optional<ByteString>> lookUp) {
    try {
      return inTime(() -> lookUp.call(one(number)), () -> {});
    } catch (Exception e) {
      throw new EffectUnknown(
          "the external system could not report the outcome of effect '" + key + "': " + e, e);
    }
  }

  private RecordedEffect askPerson(int number, NewQuestion hold) {
    String text =
        "Nobody knows whether the call '%s' was made (idempotency key %s). If it is done, give its result as the note. %s"
            .formatted(key, one(number).idempotencyKey(), hold.getText())
            .strip();
    Question question =
        run.answered(
            parent,
            key + "/unknown-" + number,
            hold.toBuilder()
                .setText(text)
                .clearChoices()
                .addAllChoices(List.of("repeat", "done", "failed"))
                .build());
    String who =
        question.getState() == QuestionState.QUESTION_STATE_ANSWERED
            ? question.getAnsweredBy()
            : "the default";
    EndEffect.Builder end = EndEffect.newBuilder().setNumber(number);
    return switch (question.getAnswer()) {
      case "repeat" -> attempt(number + 1, "repeated, says " + who);
      case "done" -> done(end.setSettled("done, says " + who), question.getNoteBytes());
      default -> failed(end.setSettled(FAILED_BY + who), FAILED_BY + who);
    };
  }

  /** Makes the call if the cluster lets this try begin; gives the effect as it is then. */
  private RecordedEffect attempt(int number, String settled) {
    RunResult intent =
        run.begin(
            parent,
            run.item(key)
                .setToken(token)
                .setBegin(
                    BeginEffect.newBuilder()
                        .setNumber(number)
                        .setSettled(settled)
                        .addAllCharges(policy.charges())));
    runId = intent.getRunId();
    failureDetail = Optional.empty();
    if (!intent.getBegun()) {
      return intent.getEffect();
    }
    OneTry one = one(number);
    EndEffect.Builder end = EndEffect.newBuilder().setNumber(number);
    beforeTry.run();
    TryScope scope = run.open(parent, key);
    ByteString given;
    try {
      given = inTime(() -> run.inside(scope, () -> call.call(one)), scope::close);
    } catch (Exception thrown) {
      return threw(end.addAllSpent(one.used.values()), scope, thrown, settled.equals(REPEATED));
    } finally {
      run.close(scope);
    }
    end.addAllSpent(one.used.values());
    return scope.incomplete || scope.doubtful
        ? unfinished(end, scope)
        : done(end, Objects.requireNonNullElse(given, ByteString.EMPTY));
  }

  private RecordedEffect threw(
      EndEffect.Builder end, TryScope scope, Exception thrown, boolean repeated) {
    if (thrown instanceof InterruptedException || run.isStopped() || parent.isClosed()) {
      throw stopped(thrown);
    }
    boolean started = !(call instanceof AdapterCall adapter && adapter.neverStarted(thrown));
    if (started && Causes.leaveDoubt(thrown, policy, repeated)) {
      return unknown(end, thrown);
    }
    RetryRequests.in(thrown).ifPresent(retry -> run.abort(parent, retry));
    List<Throwable> causes = Causes.of(thrown);
    if (scope.incomplete
        || scope.doubtful
        || RetryRequests.in(thrown).isPresent()
        || causes.stream().anyMatch(Suspended.class::isInstance)) {
      return unfinished(end, scope);
    }
    if (causes.stream().anyMatch(EffectUnknown.class::isInstance)) {
      return unknown(end, thrown);
    }
    if (call instanceof AdapterCall adapter) {
      failureDetail = Optional.of(adapter.encodeFailure(thrown));
      ByteString slim = slim(failureDetail.get());
      end.setResult(slim.size() > SMALL_RESULT_BYTES_MAX ? ByteString.EMPTY : slim);
      if (adapter.isRejection(thrown)) {
        return failed(end, FAILED_BY + "the tool: " + thrown);
      }
    }
    return failed(end, thrown.toString());
  }

  private RecordedEffect unknown(EndEffect.Builder end, Exception thrown) {
    timeouts++;
    lastDoubt = thrown;
    return end(end.setState(EffectState.EFFECT_STATE_UNKNOWN));
  }

  /** The attempt ended inside the call. An empty failure is not counted, so the call runs again. */
  private RecordedEffect unfinished(EndEffect.Builder end, TryScope scope) {
    return scope.doubtful ? end(end.setState(EffectState.EFFECT_STATE_UNKNOWN)) : failed(end, "");
  }

  private RecordedEffect done(EndEffect.Builder end, ByteString given) {
    ByteString slim = slim(given);
    if (slim.size() > RESULT_BYTES_MAX) {
      return tooLarge(end, slim.size(), RESULT_BYTES_MAX);
    }
    RecordedEffect effect;
    try {
      effect = end(end.setState(EffectState.EFFECT_STATE_DONE).setResult(slim));
    } catch (CaxtonException rejected) {
      if (rejected.reason() != ErrorReason.INVALID_ARGUMENT
          || slim.size() <= SMALL_RESULT_BYTES_MAX) {
        throw rejected;
      }
      return tooLarge(end.clearResult(), slim.size(), SMALL_RESULT_BYTES_MAX);
    }
    result = Optional.of(run.references().asRead(given));
    return effect;
  }

  private RecordedEffect tooLarge(EndEffect.Builder end, int bytes, int bytesMax) {
    String why =
        FAILED_BY
            + "the library: its result has "
            + bytes
            + " bytes, and above "
            + bytesMax
            + " the client needs a store";
    if (call instanceof AdapterCall) {
      // The call succeeded. A model that was told otherwise would make it again.
      run.abort(parent, new EffectFailed(key, why));
    }
    return failed(end, why);
  }

  /** It is paid for: a store that fails is waited for, unless the cluster can keep the result. */
  private ByteString slim(ByteString given) {
    while (true) {
      try {
        return run.references().slim(given);
      } catch (UncheckedIOException notStored) {
        if (given.size() <= SMALL_RESULT_BYTES_MAX && !run.references().isLookAlike(given)) {
          return given;
        }
        if (++storeFailures == STORE_TRIES_MAX || run.isStopped()) {
          throw notStored;
        }
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      }
    }
  }

  private RecordedEffect failed(EndEffect.Builder end, String why) {
    return end(end.setState(EffectState.EFFECT_STATE_FAILED).setFailure(shortened(why)));
  }

  private RecordedEffect end(EndEffect.Builder end) {
    return run.send(run.item(key).setEnd(end)).getEffect();
  }

  static String shortened(String failure) {
    return failure.substring(0, Math.min(failure.length(), FAILURE_CHARACTERS_MAX));
  }

  static long pauseMillis(EffectPolicy policy, int failures) {
    return (long)
        Math.min(PAUSE_MILLIS_MAX, Math.scalb((double) policy.pause().toMillis(), failures - 1));
  }

  private OneTry one(int number) {
    return new OneTry(runId + '/' + key, number, new ConcurrentHashMap<>());
  }

  private <T> T inTime(Callable<T> work, Runnable beforeInterrupt) throws Exception {
    if (policy.timeout().isEmpty()) {
      return work.call();
    }
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofVirtual().start(CurrentTrace.OF_PROGRAM.carry(task));
    try {
      return task.get(policy.timeout().get().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof Exception thrown ? thrown : e;
    } finally {
      beforeInterrupt.run();
      task.cancel(true);
    }
  }

  private EffectUnknown stopped(Exception how) {
    Thread.currentThread().interrupt();
    return new EffectUnknown("effect '" + key + "' was interrupted", how);
  }
}
