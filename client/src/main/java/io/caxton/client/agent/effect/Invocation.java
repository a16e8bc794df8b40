package io.caxton.client.agent.effect;

import com.google.common.cache.CacheBuilder;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Suspended;
import io.caxton.client.envelope.Envelopes;
import io.caxton.client.store.References;
import io.caxton.v1.Charge;
import io.caxton.v1.EntryKind;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.Part;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** One call of a handler, which can outlast several grants of its task. */
final class Invocation {
  static final System.Logger LOG = System.getLogger("io.caxton.client.agent");
  private static final int REPLAYS_MAX = 3;
  private static final long STEP_GRACE_MILLIS = 60_000;
  private static final long CHECK_GRACE_MILLIS = 2_000;

  /** Counts the replays of each run that were given up because a thread fell behind. */
  private static final Map<String, Integer> REPLAYS =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Integer>build().asMap();

  final Object lock = new Object();
  final Host host;
  final History history;
  final Journal journal;
  final Scope root = new Scope(this, "");
  final Scheduler scheduler = new Scheduler(this);
  final OutputWriter output = new OutputWriter(this);
  final RunEnding ending = new RunEnding(this);
  final ToolOutages outages = new ToolOutages(this);
  final AdapterOutcomes adapters = new AdapterOutcomes();
  final ForeignWaits foreignWaits = new ForeignWaits(this);
  final ArgumentGuard arguments = new ArgumentGuard(this);
  final SubstitutionGuard substitutions = new SubstitutionGuard(this);
  final TimedJoins timedJoins = new TimedJoins(this);
  final StartOrder startOrder = new StartOrder(this);
  final DrainGate drain = new DrainGate(this);
  final Rechecks rechecks = new Rechecks(this);

  /** The last of the effects that wait for a budget, by their charges. */
  final Map<Object, CompletableFuture<Void>> budgetLines = new ConcurrentHashMap<>();

  /** Completes when the handler's own thread has returned, or knows that the attempt has ended. */
  final CompletableFuture<Void> unwinding = new CompletableFuture<>();

  /** What the handler has reported of its task's charges. */
  volatile List<Charge> spent = List.of();

  volatile Optional<GuardedState> guardedState = Optional.empty();
  volatile Observer observer = Observer.NONE;
  private final ReentrantLock loading = new ReentrantLock();
  volatile boolean loaded;
  volatile boolean replayRequested;

  Invocation(RunLog log, RunItem.Builder subject, String runId, Host host, Thread handler) {
    this.host = host;
    history = new History(runId);
    journal = new Journal(log, subject, history);
    root.main = handler;
    root.activity.enter(handler);
    if (handler.equals(Thread.currentThread())) {
      new ThreadScope(root, true, false).bind();
    }
    if (!runId.isEmpty()) {
      timedJoins.watch();
    }
  }

  References references() {
    return journal.log.references();
  }

  Envelopes envelopes() {
    return new Envelopes(references().codec());
  }

  /** Reads the history on first use, because many handlers record nothing. */
  void load() {
    if (loaded) {
      return;
    }
    loading.lock();
    try {
      if (!loaded) {
        GetRunResponse run = journal.readAll();
        run.getEntriesList().forEach(envelopes()::require);
        long count = run.getRun().getParts();
        List<Part> parts =
            count == 0 ? List.of() : journal.log.parts(journal.subject.getTaskId(), count);
        synchronized (lock) {
          history.load(run);

          output.load(parts);
        }
        loaded = true;
      }
    } catch (RuntimeException unreadable) {
      throw fail(unreadable, root);
    } finally {
      loading.unlock();
    }
  }

  /** Returns with a grant when all writes are durable, or throws what has ended the attempt. */
  void complete(boolean succeeded) {
    synchronized (lock) {
      unwinding.complete(null);
    }
    interrupted();
    if (succeeded && !history.runId.isEmpty()) {
      load();
    }
    synchronized (lock) {
      if (succeeded && !scheduler.ended.isDone()) {
        timedJoins.check("", true).ifPresent(scheduler::fail);
      }
    }
    leaveSteps(succeeded);
    finish(root);
    synchronized (lock) {
      if (succeeded && !scheduler.ended.isDone()) {
        output.end(root);
        substitutions.afterThreads(Integer.MAX_VALUE);
      }
      scheduler.holds++;
      scheduler.advance();
    }
    journal.held.join();
    output.written.join();
    RuntimeException error;
    synchronized (lock) {
      scheduler.close();
      error = scheduler.ended.getNow(null);
    }
    if (error != null) {
      scheduler.suspension.complete();
      throw error;
    }
  }

  /** Keeps a step that hangs from blocking the end of the attempt. */
  private void leaveSteps(boolean succeeded) {
    synchronized (lock) {
      if (root.running.isEmpty() || scheduler.ended.getNow(null) instanceof Suspended) {
        return;
      }
      if (succeeded && !scheduler.ended.isDone()) {
        // A thread that the handler has not joined continues without an interrupt, as it would
        // without a run.
        root.tries()
            .filter(each -> each.scope.isRoot() && each.isStep() && each.caller != null)
            .forEach(each -> each.inner.returned = true);
        root.abandon(each -> each.isStep() && each.caller != null);
      } else if (scheduler.ended.getNow(null) instanceof FinalFailure) {
        root.abandon(each -> each.isStep() && each.caller == null);
      }
      if (!succeeded || scheduler.ended.isDone()) {
        // The handler can no longer cancel its steps, but the next attempt can use their results.
        Threads.after(
            observer.skipsBackoffs() ? CHECK_GRACE_MILLIS : STEP_GRACE_MILLIS,
            scheduler.closed,
            () -> {
              synchronized (lock) {
                root.abandon(Operation::isStep);
              }
            });
      }
    }
  }

  /** Waits for running steps and effects, because a replay might not reach them. */
  void finish(Scope scope) {
    for (boolean first = true; ; first = false) {
      boolean closed;
      Optional<CompletableFuture<Void>> next;
      synchronized (lock) {
        closed = scope.closed;
        scope.returned = true;
        if (!scope.hasOperations()) {
          return;
        }
        if (first) {
          scope.abandon(each -> each.racing);
        }
        next =
            scope.running.stream()
                .map(Operation::left)
                .filter(left -> !left.isDone())
                .findFirst()
                .or(() -> scope.callbacks.stream().findFirst())
                .or(
                    () ->
                        Optional.of(scheduler.exchange.written)
                            .filter(written -> !written.isDone() && !scope.closed));
      }
      if (next.isEmpty()) {
        return;
      }
      if (closed) {
        next.get().join();
      } else {
        until(scope, next.get());
      }
    }
  }

  /** Lets the run suspend while the scope's code waits. The future completes under the lock. */
  void until(Scope scope, CompletableFuture<?> future) {
    while (true) {
      Waiter waiter;
      synchronized (lock) {
        if (future.isDone() || scope.closed) {
          return;
        }
        waiter = new Waiter(scope, () -> {});
        scope.activity.leave(Thread.currentThread());
        future.thenRun(waiter::wake);
        scheduler.advance(scope);
      }
      waiter.await(this::interrupted);
    }
  }

  /** Runs a write with a grant, which prevents a suspension or ends one. */
  <T> T holding(int outcomes, Supplier<T> write) {
    hold(1, outcomes);
    try {
      journal.held.join();
      return write.get();
    } finally {
      hold(-1, -outcomes);
    }
  }

  void hold(int holds, int outcomes) {
    synchronized (lock) {
      scheduler.holds += holds;
      scheduler.writes += outcomes;
      if (holds < 0 || !journal.held.isDone()) {
        scheduler.advance();
      }
    }
  }

  void interrupted() {
    if (host.isStopped()) {
      scheduler.stop();
    }
  }

  Scope scope() {
    return ThreadScope.current().in(this).orElse(root);
  }

  /** Threads that a step or effect starts use the handler's keys, which stored runs depend on. */
  Scope keySpace() {
    return ThreadScope.current().direct() ? scope() : root;
  }

  boolean isOver(Scope scope) {
    return scope.closed || (scheduler.ended.isDone() && (scope.incomplete || scope.isRoot()));
  }

  void check(Scope scope) {
    if (isOver(scope)) {
      if (scope.isRoot()) {
        rechecks.calledLate();
      }
      throw exit(scope);
    }
  }

  /** Returns the exception that unwinds the calling code. */
  RuntimeException exit(Scope scope) {
    synchronized (lock) {
      scope.incomplete = true;
      if (Thread.currentThread().equals(root.main)) {
        unwinding.complete(null);
      } else if (scope.isRoot() && ThreadScope.current().in(this).isEmpty()) {
        // A thread that leaves a step or effect works for no other try.
        foreignWaits.exit();
      }
      return scheduler.ended.isDone()
          ? scheduler.ended.join()
          : new CancellationException("the enclosing handler, step or effect has ended");
    }
  }

  /** Ends the attempt, whatever the handler does with the returned exception. */
  RuntimeException fail(RuntimeException error, Scope scope) {
    synchronized (lock) {
      if (!scope.closed) {
        scope.incomplete = true;
        scope.wakeAll();
        scheduler.fail(error);
      }
      return exit(scope);
    }
  }

  /** Claims a key, and gives the operation a place in the order of its scope. */
  Operation begin(String given, EntryKind kind) {
    Operation operation = claim(given, kind);
    Scope scope = operation.scope;
    String key = operation.key;
    synchronized (lock) {
      EntryKind recorded = history.find(key).map(RecordedEffect::getKind).orElse(kind);
      if (recorded != kind) {
        throw fail(
            new FinalFailure(
                "key '%s' was recorded as %s, but the handler now uses it as %s. Give the newer operation another key"
                    .formatted(key, Keys.name(recorded), Keys.name(kind))),
            scope);
      }
      // A new version marker makes the replay start again anyway.
      boolean followsEnds =
          scope.queue().marker.isEmpty() && isReplayed(scope) && !key.contains("caxton-");
      if (followsEnds) {
        scope.queue().ends.restoreOrder(operation);
      }
      ThreadOwners owners = new ThreadOwners(this);
      if (scope.queue().expected.isLate(key, scope.queue().position)) {
        owners.asRecorded(operation, () -> replayAgain(scope, key));
      }
      if (scope.isRoot()
          && Thread.currentThread().equals(root.main)
          && kind != EntryKind.ENTRY_KIND_VALUE) {
        timedJoins
            .check(key, kind == EntryKind.ENTRY_KIND_EFFECT || kind == EntryKind.ENTRY_KIND_CHILD)
            .ifPresent(
                error -> {
                  throw fail(error, scope);
                });
      }
      scheduler.operations.put(key, operation);

      operation.mayBeNested =
          ThreadScope.current().in(this).isEmpty() && !owners.candidates().isEmpty();
      operation.followsPause = timedJoins.hasJustPaused();
      scope.queue().add(operation, isReplayed(scope));
      owners.began(operation);
      substitutions.began(operation);
      scope.queue().expected.passed.began(operation);
      if (followsEnds) {
        scope.queue().ends.began(operation);
      }
    }
    Contention.note(operation);
    if (scope.isRoot() && isReplayed(scope)) {
      observer.began(key);
    }
    return operation;
  }

  /** False for a thread that a running try has created, because a replay may skip that try. */
  private boolean isReplayed(Scope scope) {
    ThreadScope thread = ThreadScope.current();
    Scope creator = thread.scope().get();
    return thread.direct()
        || (scope.isRoot()
            && (creator == null || creator.closed || creator.isRoot() || !equals(creator.live)));
  }

  Operation claim(String given, EntryKind kind) {
    load();
    Scope scope = scope();
    Scope space = keySpace();
    String key = space.prefix + Keys.escape(given);
    synchronized (lock) {
      if (host.isStopped()) {
        scheduler.close(Scheduler.stopped());
      }
      check(scope);
      scope.activity.enter(Thread.currentThread());
      ThreadScope.current().seen();
      try {
        if (key.isEmpty() || key.length() > Keys.CHARACTERS_MAX) {
          throw new FinalFailure(
              "key is '" + key + "', but must have 1 to " + Keys.CHARACTERS_MAX + " characters");
        }
        Scope user = space.keys.put(key, scope);
        if (user != null && !(user.closed && user.prefix.equals(scope.prefix))) {
          throw new FinalFailure(
              "key '"
                  + key
                  + "' is used twice in one run. Keys must be unique; in a loop, add the iteration"
                  + " number");
        }
        history.reached.add(key);
        journal.log.reached(key, kind);
        outages.operationBegins(scope, key, kind);
      } catch (RuntimeException rejected) {
        throw fail(rejected, scope);
      }
      return new Operation(scope, key, kind);
    }
  }

  private void replayAgain(Scope scope, String key) {
    String problem =
        "the handler reached '"
            + key
            + "' too late to observe it in its recorded order, as can happen behind a lock, a"
            + " limiter or a plain timer";
    replayIfAllowed(scope, problem);
    scope.queue().expected.overtaken.clear();

    LOG.log(Level.WARNING, "run " + history.runId + " continues in another order: " + problem);
  }

  /** Ends the attempt for a slower replay, and returns only if those are used up. */
  void replayIfAllowed(Scope scope, String problem) {
    check(scope);
    Optional<RuntimeException> again = nextReplay(problem);
    if (again.isPresent()) {
      throw fail(again.get(), scope);
    }
  }

  Optional<RuntimeException> nextReplay(String problem) {
    return nextReplay(problem, "");
  }

  /** A problem that may be harmless has its own counter, which leaves the others their replays. */
  Optional<RuntimeException> nextReplay(String problem, String counter) {
    int count = REPLAYS.merge(counter + localId(), 1, Integer::sum);
    if (count > REPLAYS_MAX) {
      return Optional.empty();
    }
    replayRequested = true;
    long millis = ThreadLocalRandom.current().nextLong(1, 250L << (2 * count));
    return Optional.of(RetryAfter.release(Duration.ofMillis(millis), problem));
  }

  /** Allows one more, even if they are used up. */
  void allowReplay() {
    REPLAYS.computeIfPresent(localId(), (id, count) -> Math.min(count, REPLAYS_MAX - 1));
  }

  int replays() {
    return REPLAYS.getOrDefault(localId(), 0);
  }

  /** Names the run in this process, whose fleets and clusters can have equal run ids. */
  String localId() {
    return System.identityHashCode(journal.log.identity()) + "/" + history.runId;
  }
}
