package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.OperationFailed;
import io.caxton.client.agent.Run;
import io.caxton.client.store.References;
import io.caxton.client.trace.TraceParent;
import io.caxton.v1.Charge;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.Spending;
import io.caxton.v1.TaskOutcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** The byte-level run, and the entry to the engine for agents and for the typed API. */
public final class LiveRun implements Run {
  private final Invocation live;

  /**
   * @param subject names the task or message
   * @param runId the run whose history is read; empty if it has none or the server does not say
   * @param handler the thread that calls the handler
   */
  public LiveRun(RunLog log, RunItem.Builder subject, String runId, Host host, Thread handler) {
    live = new Invocation(log, subject, runId, host, handler);
  }

  /**
   * Calls a handler, and waits for the operations of its run, if it has one. Throws {@link
   * io.caxton.client.agent.Suspended} if the run waits, or the exception that ended the attempt.
   */
  public static <T> T around(Callable<T> handler, Supplier<Optional<LiveRun>> run)
      throws Exception {
    T result;
    try {
      result = handler.call();
    } catch (Exception | Error thrown) {
      run.get().ifPresent(own -> own.handlerFailed(thrown));
      if ((thrown instanceof CompletionException || thrown instanceof ExecutionException)
          && thrown.getCause() instanceof OperationFailed failed) {
        throw failed;
      }
      throw thrown;
    }
    run.get().ifPresent(own -> own.live.complete(true));
    return result;
  }

  private void handlerFailed(Throwable thrown) {
    live.complete(false);
    if (!live.host.isStopped()) {
      Optional<EffectFailed> origin =
          live.adapters.handlerFailed(
              thrown, key -> live.journal.log.discard(live.journal.subject, key));
      if (origin.isPresent()) {
        throw origin.get();
      }
    }
  }

  @Override
  public ByteString effect(String key, EffectPolicy policy, EffectCall<ByteString> call) {
    Operation operation = live.begin(key, EntryKind.ENTRY_KIND_EFFECT);
    return new Operations(live)
        .call(operation, new Effect(operation, policy, call)::run)
        .getResult();
  }

  @Override
  public CompletableFuture<ByteString> effectAsync(
      String key, EffectPolicy policy, EffectCall<ByteString> call) {
    Operation operation = live.begin(key, EntryKind.ENTRY_KIND_EFFECT);
    return new Operations(live).startFuture(operation, new Effect(operation, policy, call)::run);
  }

  @Override
  public Question ask(String key, NewQuestion question) {
    return new Delegations(live).ask(key, question);
  }

  @Override
  public List<TaskOutcome> delegate(String key, NewGroup group) {

    return new Delegations(live).delegate(key, group);
  }

  /** The units of the task's spending caps. */
  public List<String> cappedUnits() {
    return live.host.cappedUnits();
  }

  @Override
  public void say(String text) {
    output().say(text);
  }

  @Override
  public void percent(int percent) {
    if (percent < 0 || percent > 100) {
      throw new IllegalArgumentException("percent is " + percent + ", but must be from 0 to 100");
    }
    output().percent(percent);
  }

  private OutputWriter output() {
    if (live.journal.subject.hasMessage()) {
      throw new IllegalStateException(
          "only a task handler can stream output parts; this run belongs to a message handler");
    }
    live.load();
    return live.output;
  }

  @Override
  public void spent(Charge... used) {
    live.holding(
        0,
        () ->
            live.journal.send(
                RunItem.newBuilder()
                    .setSpending(Spending.newBuilder().addAllSpent(List.of(used)))));
    live.spent = List.of(used);
  }

  public RunEnding ending() {
    return live.ending;
  }

  public ToolOutages outages() {
    return live.outages;
  }

  public LocalCalls calls() {
    return new LocalCalls(live);
  }

  public Waits waits() {
    return new Waits(live);
  }

  public Scheduler scheduler() {
    return live.scheduler;
  }

  public References references() {
    return live.references();
  }

  /**
   * Fails the run if a step or effect changes the snapshot. The problem is formatted with its key.
   */
  public void guardState(Supplier<?> snapshot, String problem) {
    live.guardedState = Optional.of(new GuardedState(snapshot, problem));
  }

  public void stateRevision(long revision) {
    live.arguments.stateRevision = revision;
  }

  public void observe(Observer observer) {
    live.observer = observer;
  }

  /** Empty until the run has recorded something. */
  public String runId() {
    return live.history.runId;
  }

  public boolean hasEntries() {
    live.load();
    return !live.history.entries.isEmpty() || !live.history.derived.isEmpty();
  }

  /** Whether the suspension of the unwound handler has released its task. */
  public boolean isReleased() {
    return live.scheduler.suspension.released;
  }

  /** Whether the engine has asked for one of the run's limited number of slower replays. */
  public boolean isReplayRequested() {
    return live.replayRequested;
  }

  /** Whether the cluster might take a release without a delay for a suspension. */
  public boolean wasBlocked() {
    return !live.budgetLines.isEmpty();
  }

  /** Identifies the try that this thread is in, for adapters that number their calls. */
  public Object scopeIdentity() {
    return live.keySpace();
  }

  /** Whether the first scope is a step or effect, and the second is the same or nested in it. */
  public boolean encloses(Object outer, Object inner) {
    return outer instanceof Scope call
        && !call.isRoot()
        && inner instanceof Scope scope
        && scope.prefix.startsWith(call.prefix);
  }

  /** Ends the attempt if this thread may work for an effect, whose outcome is then unknown. */
  public void failInsideEffect(RuntimeException why) {
    synchronized (live.lock) {
      List<Scope> scopes = new ThreadOwners(live).insideEffects();
      if (!scopes.isEmpty()) {
        scopes.forEach(scope -> scope.incomplete = true);
        throw fail(why);
      }
    }
  }

  /** The trace that a child of the calling code belongs to. */
  public TraceParent trace() {
    return live.scope().trace();
  }

  /** Whether the engine called the code of {@link #scopeIdentity} on this thread. */
  public boolean isOnOwnThread() {
    return Thread.currentThread().equals(live.keySpace().main);
  }

  /** Lets a framework's thread work for a {@link #scopeIdentity}, unless it is in its own try. */
  public <T> T within(Object identity, Supplier<T> work) {
    Scope scope = (Scope) identity;
    if (scope.isRoot() || !scope.live.equals(live) || !live.keySpace().isRoot()) {
      return work.get();
    }
    ThreadScope before = ThreadScope.current();
    new ThreadScope(scope, true, false).bind();
    try {
      return work.get();
    } finally {
      before.bind();
      before.seen();
    }
  }

  /** Reads an effect's result without using its key. The bytes are empty unless it succeeded. */
  public Optional<ByteString> peek(String key) {
    live.load();
    Optional<RecordedEffect> entry;
    synchronized (live.lock) {
      entry = live.history.find(live.keySpace().prefix + Keys.escape(key));
    }
    try {
      return entry.map(
          own -> History.isDone(own) ? references().load(own.getResult()) : ByteString.EMPTY);
    } catch (RuntimeException unreadable) {
      throw fail(unreadable);
    }
  }

  /** Ends the attempt with this exception, even if the handler catches it. */
  public RuntimeException fail(RuntimeException why) {
    return live.fail(why, live.scope());
  }

  /** Whether the attempt has ended and this thread is outside all steps and effects. */
  public boolean mustLeaveHandler() {
    return live.scope().isRoot() && live.scheduler.ended.isDone();
  }

  public void requireActive() {
    live.check(live.scope());
  }
}
