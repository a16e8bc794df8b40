package io.caxton.client.agent.effect;

import com.google.common.base.Throwables;
import io.caxton.client.QuotaExceeded;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.trace.CurrentTrace;
import io.caxton.client.trace.LogContext;
import io.caxton.client.trace.TracedRun;
import io.caxton.client.trace.TrySpan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** What steps and effects have in common: running user code, and deciding when to run it again. */
final class Tries {
  private static final int CAUSES_MAX = 16;
  private static final long PAUSE_MILLIS_MAX = 60_000;
  private static final long ATTEMPT_PAUSE_MILLIS = 200;
  private static final String POOL_ADVICE =
      ". A wait on a pool's thread counts towards the timeout; use a new virtual thread instead";

  /** The code of tries that timed out, which may still be running. */
  final List<CompletableFuture<?>> stragglers = new ArrayList<>();

  private final Invocation live;
  private final Operation operation;
  private final EffectPolicy policy;
  private final TryPauses pauses;
  private int attempts;
  private int rejections;

  Tries(Operation operation, EffectPolicy policy) {
    live = operation.scope.live;
    this.operation = operation;
    this.policy = policy;
    pauses = new TryPauses(live, operation);
  }

  static long doubled(long first, int times, long max) {
    return (long) Math.min((double) Math.max(first, max), Math.scalb((double) first, times));
  }

  long pauseMillis(int failures, Optional<Duration> retryAfter) {
    return Math.max(
        doubled(policy.pause().toMillis(), failures - 1, PAUSE_MILLIS_MAX),
        retryAfter.map(Duration::toMillis).orElse(0L));
  }

  boolean isFinal(Exception error) {
    return error instanceof FinalFailure
        || policy.retryIf().filter(test -> !test.test(error)).isPresent();
  }

  /** Waits until the operation may act, which includes any pause of an earlier invocation. */
  void admit() {
    pauses.admit();
    List<String> earlier = live.history.pauses(operation.key);
    if (!earlier.isEmpty()) {
      attempts =
          Math.max(
              attempts,
              (int) earlier.stream().filter(name -> name.startsWith(chargedPause())).count());
      pauses.backOff(earlier.getLast(), 0);
    }
  }

  /** A redriven task has another id, and new attempts. */
  private String chargedPause() {
    return "c%04x".formatted(live.journal.subject.getTaskId().hashCode() & 0xffff);
  }

  /** Ends the attempt, or acts as if it had if that would interrupt other steps or effects. */
  void postpone(RuntimeException thrown) {
    // Code that lacks a key may have paid for a call, so the attempts must limit its repeats.
    RuntimeException error =
        RetryRequests.unreadable(thrown)
            .<RuntimeException>map(problem -> RetryAfter.failure(RetryRequests.KEY_DELAY, problem))
            .orElse(thrown);
    if (error instanceof QuotaExceeded full) {
      pauses.idle(TryPauses.Pause.after(full, rejections++).start(live));
      return;
    }
    // Without a cache, a long pause would unwind the other operations too.
    boolean unwinds =
        !live.host.hasCache()
            && error instanceof RetryAfter later
            && later.delay().toMillis() > TryPauses.BACKOFF_IN_WORKER_MILLIS;
    synchronized (live.lock) {
      if (unwinds || (attempts == 0 && live.root.running.equals(Set.of(operation)))) {
        throw error;
      }
    }
    long millis =
        error instanceof RetryAfter retry
            ? retry.delay().toMillis()
            : doubled(ATTEMPT_PAUSE_MILLIS, attempts, PAUSE_MILLIS_MAX);
    if (live.journal.paused && !operation.scope.isRoot()) {
      // Only a durable pause lets a paused run leave its worker.
      millis = Math.max(millis, TryPauses.BACKOFF_IN_WORKER_MILLIS + 1);
    }
    boolean charged = !(error instanceof RetryAfter retry) || retry.charged();
    if (charged) {
      if (live.host.attempt() + attempts >= live.journal.attemptsMax()) {
        // A FinalFailure would drop a message instead of dead-lettering it.
        throw attempts == 0 || live.journal.subject.hasMessage()
            ? error
            : new FinalFailure(error.toString(), error);
      }
      attempts++;
    }
    pauses.backOff(
        (charged ? chargedPause() : "x")
            + Integer.toHexString(ThreadLocalRandom.current().nextInt()),
        millis);
  }

  /**
   * Runs one try, in a span that has its kind and number.
   *
   * @param detached whether code that ignores its interrupt is left behind when the operation is
   *     stopped
   * @param speaks whether this replaces what earlier tries said
   * @throws ExecutionException with the exception of the code
   */
  <T> T once(String kind, int number, Callable<T> code, boolean detached, boolean speaks)
      throws ExecutionException {
    if (operation.stopped.isDone()) {
      throw new Dropped();
    }
    Scope scope = new Scope(live, operation.key + '/');
    TracedRun run = live.host.traced();
    try (CurrentTrace.Scope logs = LogContext.enter(run.id());
        TrySpan span =
            CurrentTrace.OF_PROGRAM.startTry(
                run, operation.scope.trace(), kind, operation.key, number)) {
      scope.span = span.asParent();
      try {
        return runIn(scope, code, detached, speaks);
      } catch (Dropped dropped) {
        span.interrupted();
        throw dropped;
      } catch (ExecutionException | Error failed) {
        span.failed(failed instanceof Error ? failed : failed.getCause());
        throw failed;
      }
    }
  }

  private <T> T runIn(Scope scope, Callable<T> code, boolean detached, boolean speaks)
      throws ExecutionException {
    synchronized (live.lock) {
      if (operation.stopped.isDone()) {
        throw new Dropped();
      }
      operation.inner = scope;
      scope.outerTurn =
          operation.scope.isRoot() ? operation.origin.getTurn() : operation.scope.outerTurn;
      operation.timed = policy.timeout().isPresent();
      if (speaks) {
        live.output.restart(operation);
      }
    }
    Contention.running(operation);
    long begunMillis = Threads.millis();
    FutureTask<T> task = new FutureTask<>(() -> inside(scope, code));
    if (detached || policy.timeout().isPresent()) {
      runInTime(scope, task);
    } else {
      task.run();
    }
    boolean timedOut;
    String advice;
    synchronized (live.lock) {
      timedOut = !task.isDone();
      advice = timedOut && live.foreignWaits.mayBlock(scope) ? POOL_ADVICE : "";
      Contention.ended(operation);
      live.drain.tried(scope, Threads.millis() - begunMillis);
      operation.inner = null;
      if (speaks && !scope.incomplete && !scope.closed) {
        live.output.end(scope);
      }
      scope.close();
      // The attempt ended inside the try, even if the code caught that.
      if (scope.incomplete) {
        if (!operation.stopped.isDone()) {
          operation.scope.incomplete = true;
          operation.scope.wakeAll();
        }
        throw new Dropped();
      }
    }
    if (!timedOut && task.state() == Future.State.SUCCESS) {
      return task.resultNow();
    }
    throw failure(
        timedOut
            ? new TimeoutException("no result within " + limitMillis() + " ms" + advice)
            : task.exceptionNow());
  }

  private ExecutionException failure(Throwable thrown) {
    if (isInterrupt(thrown)
        && Thread.currentThread().equals(operation.caller)
        && !operation.caller.equals(operation.scope.main)) {
      Thread.currentThread().interrupt();
    }
    if (Thread.currentThread().isInterrupted() || live.host.isStopped()) {
      pauses.interrupted();
    }
    if (operation.stopped.isDone()) {
      throw new Dropped();
    }
    Throwables.throwIfInstanceOf(thrown, Error.class);
    return new ExecutionException("", thrown);
  }

  /**
   * Code often wraps the exception without restoring the flag. A future reports another thread's.
   */
  private static boolean isInterrupt(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .takeWhile(
            each -> !(each instanceof ExecutionException || each instanceof CompletionException))
        .anyMatch(InterruptedException.class::isInstance);
  }

  private long limitMillis() {
    return policy.timeout().map(Duration::toMillis).orElse(Threads.FOREVER);
  }

  private void runInTime(Scope scope, Runnable task) {
    CompletableFuture<Void> job = CompletableFuture.runAsync(task, Threads::start);
    for (long left = limitMillis(); left > 0 && !job.isDone() && !operation.stopped.isDone(); ) {
      Threads.await(left, pauses::interrupted, job, operation.stopped);
      synchronized (live.lock) {
        // The time for which this try waits for the cluster does not count.
        boolean waits =
            scope.isIdle(true) || (scope.hasOperations() && live.scheduler.isSuspended());
        left =
            waits
                ? Math.max(limitMillis(), 1_000)
                : scope.waitedUntilMillis + limitMillis() - Threads.millis();
      }
    }
    stragglers.add(job);
  }

  private <T> T inside(Scope scope, Callable<T> code) throws Exception {
    live.host.checkLease();
    synchronized (live.lock) {
      live.interrupted();
      live.check(scope);
      scope.main = Thread.currentThread();
      scope.activity.enter(scope.main);
    }
    ThreadScope before = new ThreadScope(scope, true, false).bind();
    try {
      T result =
          new QuotaWait(scope)
              .during(
                  live.guardedState
                      .<Callable<T>>map(state -> () -> state.around(operation, code))
                      .orElse(code));
      synchronized (live.lock) {
        if (!scope.closed && scope.running.isEmpty() && scope.callbacks.isEmpty()) {
          // Only writes remain, so the end of the handler must not drop this result.
          operation.racing = false;
        }
      }
      return result;
    } finally {
      synchronized (live.lock) {
        live.interrupted();
        // Code that Caxton has interrupted may return a truncated result or an error text.
        scope.incomplete |= scope.closed && !scope.returned;
      }
      live.finish(scope);
      before.bind();
    }
  }
}
