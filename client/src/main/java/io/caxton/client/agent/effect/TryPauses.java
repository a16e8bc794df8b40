package io.caxton.client.agent.effect;

import io.caxton.client.QuotaExceeded;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.StartSleep;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The waits of an operation before and between its tries. */
record TryPauses(Invocation live, Operation operation) {
  /** A longer backoff is recorded as a sleep, which frees the worker and survives a crash. */
  static final long BACKOFF_IN_WORKER_MILLIS = 5_000;

  private static final long BACKOFF_MILLIS_MAX = 365 * 86_400_000L;
  private static final long QUOTA_MILLIS_MAX = 600_000;

  /** A wait that has no entry. */
  record Pause(String reason, long endMillis) {
    static Pause after(QuotaExceeded full, int earlierRejections) {
      long first = RetryRequests.release(full).delay().toMillis();
      return new Pause(
          full.getMessage(),
          Threads.millis() + Tries.doubled(first, earlierRejections, QUOTA_MILLIS_MAX));
    }

    long leftMillis() {
      return endMillis - Threads.millis();
    }

    /** Returns a future that completes at the end. The run can be suspended meanwhile. */
    CompletableFuture<Void> start(Invocation live) {
      CompletableFuture<Void> over = new CompletableFuture<>();
      synchronized (live.lock) {
        live.scheduler.suspension.pauses.add(this);
      }
      Threads.after(
          leftMillis(),
          live.scheduler.closed,
          () -> {
            synchronized (live.lock) {
              live.scheduler.suspension.pauses.remove(this);
              over.complete(null);
            }
          });
      return over;
    }
  }

  /** Returns when the operation may act: after the replay, and after what was started earlier. */
  void admit() {
    synchronized (live.lock) {
      operation.scope.queue().hold(operation);
      if (operation.admitted != null || live.history.entries.containsKey(operation.key)) {
        live.scheduler.advance(operation.scope);
      }
    }
    if (operation.admitted != null) {
      await(operation.admitted, Threads.FOREVER);
    }
    await(operation.after, Threads.FOREVER);
    if (!live.journal.held.isDone()) {
      live.holding(0, () -> true);
      check();
    }
  }

  /** Pauses under this name, or finishes the pause that an earlier invocation began. */
  void backOff(Object name, long millis) {
    String key = operation.key + Keys.RETRY + name;
    boolean exists = live.history.entries.containsKey(key);
    if (!exists && (millis <= BACKOFF_IN_WORKER_MILLIS || live.journal.log.isOlder())) {
      await(operation.stopped, live.observer.skipsBackoffs() ? 0 : millis);
      return;
    }
    Scheduler scheduler = live.scheduler;
    Operation timer = new Operation(operation.scope, key, EntryKind.ENTRY_KIND_SLEEP);
    synchronized (live.lock) {
      if (live.history.settled(key).isPresent()) {
        return;
      }
      scheduler.operations.put(key, timer);
      if (!exists) {
        scheduler.exchange.queue(
            RunItem.newBuilder()
                .setKey(key)
                .setSleep(StartSleep.newBuilder().setMillis(Math.min(millis, BACKOFF_MILLIS_MAX))));
      }
      scheduler.exchange.watch(timer, 1);
    }
    try {
      idle(timer.ended);
    } finally {
      synchronized (live.lock) {
        scheduler.operations.remove(key);
        scheduler.exchange.watch(timer, -1);
      }
    }
  }

  /** Repeats a write that waits for a budget, person or group. Writes in one line take turns. */
  RunResult untilAccepted(Object line, Supplier<RunResult> send) {
    Exchange exchange = live.scheduler.exchange;
    CompletableFuture<Void> turn = new CompletableFuture<>();
    try {
      for (boolean first = true; ; first = false) {
        check();
        CompletableFuture<Void> unblocked = exchange.unblocked;
        RunResult result = withinQuota(send);
        if (result.getWaitsFor().isEmpty()) {
          return result;
        }
        CompletableFuture<Void> ahead = first ? live.budgetLines.put(line, turn) : null;
        synchronized (live.lock) {
          exchange.blocked.add(result.getWaitsFor());
          exchange.stale = true;
        }
        try {
          idle(ahead == null || ahead.isDone() ? unblocked : ahead);
        } finally {
          synchronized (live.lock) {
            exchange.blocked.remove(result.getWaitsFor());
          }
        }
      }
    } finally {
      turn.complete(null);
    }
  }

  /** Waits while an operator has paused the run. */
  void untilResumed() {
    if (live.journal.paused && operation.scope.isRoot() && !operation.mayBeNested) {
      RunItem.Builder item = RunItem.newBuilder().setKey(operation.key).setProceed(true);
      untilAccepted(operation.key, () -> live.holding(0, () -> live.journal.send(item)));
    }
  }

  private RunResult withinQuota(Supplier<RunResult> send) {
    while (true) {
      try {
        return send.get();
      } catch (QuotaExceeded full) {
        idle(Pause.after(full, 0).start(live));
      }
    }
  }

  void idle(CompletableFuture<?> future) {
    operation.waitingFor = future;
    try {
      live.scheduler.advance();
      await(future, Threads.FOREVER);
    } finally {
      synchronized (live.lock) {
        operation.waitingFor = null;
        operation.scope.noteWait();
      }
    }
  }

  void await(CompletableFuture<?> future, long millis) {
    if (!future.isDone()) {
      Threads.await(
          millis,
          this::interrupted,
          future,
          operation.stopped,
          operation.scope.isRoot() ? live.scheduler.ended : operation.stopped);
    }
    check();
  }

  void interrupted() {
    new Operations(live).cancels(operation.scope, operation);
  }

  void check() {
    if (Thread.currentThread().isInterrupted() || live.host.isStopped()) {
      interrupted();
    }
    if (operation.stopped.isDone() || live.isOver(operation.scope)) {
      throw new Dropped();
    }
  }
}
