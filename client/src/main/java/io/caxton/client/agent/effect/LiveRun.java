package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.Suspended;
import io.caxton.client.store.References;
import io.caxton.client.trace.CurrentTrace;
import io.caxton.client.trace.Traced;
import io.caxton.v1.Charge;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.Spending;
import io.caxton.v1.TaskOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A run as one call of a handler sees it. */
public final class LiveRun implements Run {
  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9._:/-]{1,100}");

  final HistoryCache history;
  private final RunLog line;
  private final Map<Thread, TryScope> scopes = new ConcurrentHashMap<>();
  private final TryScope root = new TryScope();
  private final Thread handlerThread = Thread.currentThread();

  /** The tries that the handler's own thread is waiting for. */
  private final Set<TryScope> handlerTries = ConcurrentHashMap.newKeySet();

  /** Ends the attempt, whatever the handler does with the exception. */
  private final AtomicReference<RuntimeException> abort = new AtomicReference<>();

  private final AdapterOutcomes adapters = new AdapterOutcomes();
  private final RunItem subject;
  private final BooleanSupplier stopped;

  private final ReentrantLock reading = new ReentrantLock();
  private final PartWriter parts = new PartWriter(part -> send(item("").setPart(part)));
  private volatile String waitsFor = "";

  /**
   * @param subject names the task or message
   * @param runId the run whose history is read; empty if it has none or the server does not say
   * @param stopped whether the handler was told to stop
   */
  public LiveRun(RunLog line, RunItem.Builder subject, String runId, BooleanSupplier stopped) {
    history = new HistoryCache(line, runId);
    this.line = line;
    this.subject =
        subject.setToken(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)).build();
    this.stopped = stopped;
  }

  /**
   * Calls a handler, and waits for what its run has under way, if it has one. Throws {@link
   * Suspended} if that waits, or the exception with which an effect ended the attempt.
   */
  public static <T> T around(Callable<T> handler, Supplier<Optional<LiveRun>> run)
      throws Exception {
    T result;
    try {
      result = handler.call();
    } catch (Exception | Error thrown) {
      run.get().ifPresent(LiveRun::finish);
      run.get().ifPresent(live -> live.handlerFailed(thrown));
      if ((thrown instanceof CompletionException || thrown instanceof ExecutionException)
          && thrown.getCause() instanceof EffectFailed failed) {
        throw failed;
      }
      throw thrown;
    }
    run.get().ifPresent(LiveRun::finish);
    return result;
  }

  private void finish() {
    if (abort.get() != null) {
      root.steps.forEach(StepTries::abandon);
    }
    root.awaitAsyncEffects();
    parts.flush();
    requireActive(root);
  }

  private void handlerFailed(Throwable thrown) {
    if (!isStopped()) {
      Optional<EffectFailed> origin =
          adapters.handlerFailed(thrown, key -> line.discard(subject, key));
      if (origin.isPresent()) {
        throw origin.get();
      }
    }
  }

  @Override
  public ByteString effect(String key, EffectPolicy policy, EffectCall<ByteString> call) {
    TryScope scope = scope();
    String whole = takeEntry(key, EntryKind.ENTRY_KIND_EFFECT);
    return guarded(scope, possibleCallers(), whole, () -> perform(scope, whole, policy, call));
  }

  private ByteString perform(
      TryScope scope, String key, EffectPolicy policy, EffectCall<ByteString> call) {
    int from = parts.length();
    Runnable beforeTry = policy.says() ? () -> parts.rewind(from) : () -> {};
    ByteString result =
        result(key)
            .map(references()::load)
            .orElseGet(() -> new EffectTries(this, scope, key, policy, call, beforeTry).run());
    if (policy.says()) {
      parts.endWith(from, result);
    }
    if (call instanceof AdapterCall adapter) {
      adapters.returned(key, adapter);
    }
    return result;
  }

  /**
   * Lets a handler continue only from a recorded outcome. After any other exception it could repeat
   * the operation under a new key, or take a path that a replay would not take.
   */
  private <T> T guarded(
      TryScope scope, List<TryScope> possibleCallers, String key, Supplier<T> work) {
    try {
      return work.get();
    } catch (EffectFailed recorded) {
      adapters.failed(recorded);
      throw recorded;
    } catch (Suspended waits) {
      throw waits;
    } catch (RuntimeException | Error thrown) {
      abort(
          scope,
          thrown instanceof RuntimeException exception
              ? exception
              : new EffectUnknown(
                  "the outcome of effect '" + key + "' is unknown: " + thrown, thrown));
      possibleCallers.forEach(caller -> caller.doubtful = true);
      throw thrown;
    }
  }

  <T> T guarded(String key, Supplier<T> work) {
    return guarded(scope(), possibleCallers(), key, work);
  }

  /** Ends the attempt with this exception, even if the handler catches it. */
  public RuntimeException fail(RuntimeException why) {
    return scope().isClosed() ? why : abort(root, why);
  }

  /** Whether the attempt has ended and this thread is outside all steps and effects. */
  public boolean mustLeaveHandler() {
    return scope().equals(root) && (!waitsFor.isEmpty() || abort.get() != null);
  }

  RuntimeException interrupted(TryScope scope) {
    Thread.currentThread().interrupt();
    return abort(scope, new CancellationException("the handler was interrupted"));
  }

  RuntimeException abort(TryScope scope, RuntimeException why) {
    if (!scope.isClosed()) {
      abort.compareAndSet(null, why);
      scope.incomplete = true;
    }
    return why;
  }

  /** A thread that the user started may be working for the effect that the handler waits for. */
  private List<TryScope> possibleCallers() {
    Thread thread = Thread.currentThread();
    return thread.equals(handlerThread) || scopes.containsKey(thread)
        ? List.of()
        : List.copyOf(handlerTries);
  }

  TryScope open(TryScope parent, String key) {
    TryScope scope = new TryScope(parent, key);
    if (Thread.currentThread().equals(handlerThread) || handlerTries.contains(parent)) {
      handlerTries.add(scope);
    }
    return scope;
  }

  void close(TryScope scope) {
    scope.close();
    handlerTries.remove(scope);
  }

  /** Also waits for nested effects, because a replay of the recorded result would skip them. */
  ByteString inside(TryScope scope, Callable<ByteString> call) throws Exception {
    TryScope before = scopes.put(Thread.currentThread(), scope);
    try {
      return call.call();
    } finally {
      if (scope.isClosed() || isStopped()) {
        scope.asyncEffects.forEach(Thread::interrupt);
      }
      scope.awaitAsyncEffects();
      scopes.compute(Thread.currentThread(), (thread, mine) -> before);
    }
  }

  TryScope scope() {
    return scopes.getOrDefault(Thread.currentThread(), root);
  }

  /** Identifies the try that this thread is in, for adapters that number their calls. */
  public Object scopeIdentity() {
    return scope();
  }

  @Override
  public CompletableFuture<ByteString> effectAsync(
      String key, EffectPolicy policy, EffectCall<ByteString> call) {
    TryScope scope = scope();
    String whole = takeEntry(key, EntryKind.ENTRY_KIND_EFFECT);
    return async(whole, () -> perform(scope, whole, policy, call));
  }

  <T> CompletableFuture<T> async(String key, Supplier<T> work) {
    TryScope scope = scope();
    List<TryScope> callers = possibleCallers();
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .unstarted(
                CurrentTrace.OF_PROGRAM.carry(
                    () -> {
                      try {
                        result.complete(guarded(scope, callers, key, work));
                      } catch (RuntimeException | Error failure) {
                        result.completeExceptionally(failure);
                      } finally {
                        scope.asyncEffects.remove(Thread.currentThread());
                        scope.asyncEnded.release();
                      }
                    }));
    scope.asyncEffects.add(thread);
    thread.start();
    return result;
  }

  @Override
  public Question ask(String key, NewQuestion question) {
    return answered(scope(), take(key, EntryKind.ENTRY_KIND_QUESTION), question);
  }

  Question answered(TryScope scope, String key, NewQuestion question) {
    return history
        .answer(key, question)
        .orElseGet(() -> line.question(begin(scope, item(key).setAsk(question)).getChildId()));
  }

  @Override
  public List<TaskOutcome> delegate(String key, NewGroup group) {
    String whole = take(key, EntryKind.ENTRY_KIND_GROUP);
    Optional<List<TaskOutcome>> decided = history.outcomes(whole);
    if (decided.isPresent()) {
      return guarded(whole, () -> loaded(decided.get()));
    }
    NewGroup traced =
        group.toBuilder().clearTasks().addAllTasks(Traced.tasks(group.getTasksList())).build();
    String groupId =
        begin(scope(), item(whole).setDelegate(references().slim(traced))).getChildId();
    return guarded(whole, () -> loaded(line.outcomes(groupId)));
  }

  private List<TaskOutcome> loaded(List<TaskOutcome> outcomes) {
    return outcomes.stream()
        .map(
            outcome ->
                outcome.toBuilder().setResult(references().load(outcome.getResult())).build())
        .toList();
  }

  @Override
  public void say(String part) {
    parts().add(ByteString.copyFromUtf8(part));
  }

  @Override
  public void percent(int percent) {
    if (percent < 0 || percent > 100) {
      throw new IllegalArgumentException("percent is " + percent + ", but must be from 0 to 100");
    }
    parts().percent(percent);
  }

  @Override
  public void spent(Charge... used) {
    send(item("").setSpending(Spending.newBuilder().addAllSpent(List.of(used))));
  }

  /** Gives the key as it is recorded. */
  private String take(String given, EntryKind kind) {
    TryScope scope = scope();
    String key = scope.prefix + given;
    requireActive(scope);
    if (!KEY.matcher(key).matches()) {
      throw abort(
          scope,
          new FinalFailure(
              "key is '" + key + "', but must have 1 to 100 characters of [A-Za-z0-9._:/-]"));
    }
    if (!scope.keys.add(key)) {
      throw abort(
          scope,
          new FinalFailure(
              "key '"
                  + key
                  + "' is used twice in one run. Keys must be unique; in a loop, add the iteration"
                  + " number"));
    }
    return guarded(
        key,
        () -> {
          history.reach(key, kind);
          return key;
        });
  }

  /** Also checks that the key was not recorded by another kind of operation. */
  String takeEntry(String given, EntryKind kind) {
    String key = take(given, kind);
    EntryKind recorded = history.find(key).map(RecordedEffect::getKind).orElse(kind);
    if (recorded != kind) {
      throw abort(
          scope(),
          new FinalFailure(
              "key '%s' was recorded as %s, but the handler now uses it as %s. Give the changed operation a new key"
                  .formatted(key, name(recorded), name(kind))));
    }
    return key;
  }

  private static String name(EntryKind kind) {
    return kind.name().replace("ENTRY_KIND_", "");
  }

  /** Empty until the run has recorded something. */
  public String runId() {
    return history.runId();
  }

  RunLog log() {
    return line;
  }

  private PartWriter parts() {
    if (subject.getTaskId().isEmpty()) {
      throw new IllegalStateException(
          "only a task handler can stream output parts; this run belongs to a message handler");
    }
    return parts;
  }

  RunItem.Builder item(String key) {
    return subject.toBuilder().setKey(key);
  }

  public References references() {
    return line.references();
  }

  /** Records something new, unless the handler is to stop. */
  RunResult begin(TryScope scope, RunItem.Builder item) {
    requireRunning(scope);
    RunResult result = send(item);
    if (!result.getWaitsFor().isEmpty()) {
      waitsFor = result.getWaitsFor();
      requireActive(scope);
    }
    return result;
  }

  RunResult send(RunItem.Builder item) {
    RunResult result = line.record(item.build());
    history.learnRunId(result.getRunId());
    return result;
  }

  void requireRunning(TryScope scope) {
    requireActive(scope);
    if (isStopped()) {
      throw abort(scope, new CancellationException("the handler was told to stop"));
    }
  }

  boolean isStopped() {
    return stopped.getAsBoolean();
  }

  public void requireActive() {
    requireActive(scope());
  }

  /** Throws if the attempt or this scope has to end. */
  void requireActive(TryScope scope) {
    if (scope.isClosed()) {
      throw new CancellationException("the enclosing effect has timed out");
    }
    RuntimeException end = waitsFor.isEmpty() ? abort.get() : new Suspended(waitsFor);
    if (end != null) {
      scope.incomplete = true;
      throw end;
    }
  }

  List<RecordedEffect> effects(String runId) {
    return line.effects(runId);
  }

  /** Of an effect that is done. Reads those of all: the handler is about to ask for them. */
  ByteString recorded(String runId, String key) {
    reading.lock();
    try {
      if (result(key).isEmpty()) {
        line.effects(runId).stream()
            .filter(
                effect ->
                    HistoryCache.isDone(effect) && effect.getKind() == EntryKind.ENTRY_KIND_EFFECT)
            .forEach(history::put);
      }
    } finally {
      reading.unlock();
    }
    return references().load(result(key).orElseThrow());
  }

  private Optional<ByteString> result(String key) {
    return history.find(key).filter(HistoryCache::isDone).map(RecordedEffect::getResult);
  }
}
