package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Starts operations, and lets the handler's threads wait for their outcomes. */
record Operations(Invocation live) {
  /** Does the work on the calling thread, and returns when it is the outcome's turn. */
  RecordedEffect call(Operation operation, Supplier<RecordedEffect> work) {
    Waiter waiter;
    synchronized (live.lock) {
      operation.caller = Thread.currentThread();
      register(operation);
      waiter = block(operation.scope, operation);
    }
    perform(operation, work);
    await(operation.scope, operation, waiter);
    return outcome(operation);
  }

  Operation start(Operation operation, Supplier<RecordedEffect> work) {
    synchronized (live.lock) {
      register(operation);
      live.scheduler.advance(operation.scope);
    }
    startThread(operation.scope, () -> perform(operation, work));
    return operation;
  }

  /** The future completes in the outcome's turn, and its callbacks count as the scope's code. */
  @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
  CompletableFuture<ByteString> startFuture(Operation operation, Supplier<RecordedEffect> work) {
    Scope scope = operation.scope;
    CompletableFuture<ByteString> future = new CompletableFuture<>();
    CompletableFuture<Void> calledBack = new CompletableFuture<>();
    Waiter waiter;
    synchronized (live.lock) {
      register(operation);
      waiter = new Waiter(scope, () -> {});
      operation.waiters.add(waiter);
      scope.callbacks.add(calledBack);
      live.scheduler.advance(scope);
    }
    startThread(
        scope,
        () -> {
          try {
            perform(operation, work);
            await(scope, operation, waiter);
            future.complete(outcome(operation).getResult());
          } catch (RuntimeException | Error failure) {
            future.completeExceptionally(failure);
          }
          synchronized (live.lock) {
            scope.activity.leave(Thread.currentThread());
            scope.callbacks.remove(calledBack);
            calledBack.complete(null);
            live.scheduler.advance(scope);
          }
        });
    return future;
  }

  private static void startThread(Scope scope, Runnable work) {
    Threads.start(
        () -> {
          new ThreadScope(scope, false, false).bind();
          work.run();
        });
  }

  private void register(Operation operation) {
    live.check(operation.scope);
    operation.scope.running.add(operation);
    operation.after = live.scheduler.exchange.written;
    live.history
        .settled(operation.key)
        .ifPresentOrElse(
            entry -> live.scheduler.settle(operation, entry),
            () -> operation.scope.queue().hold(operation));
  }

  /** Lets a handler continue only from a recorded outcome, because a replay has no other. */
  private void perform(Operation operation, Supplier<RecordedEffect> work) {
    Scope scope = operation.scope;
    try {
      operation.outcome = work.get();
    } catch (Dropped dropped) {
      // Whatever stopped the operation also wakes its waiters.
      if (operation.abandoned
          && operation.kind == EntryKind.ENTRY_KIND_EFFECT
          && live.history
              .find(operation.key)
              .filter(entry -> !History.isSettled(entry))
              .isPresent()) {
        Invocation.LOG.log(
            System.Logger.Level.WARNING,
            "run %s interrupted effect '%s', whose outcome stays unknown. See 'caxton effect list --unknown'"
                .formatted(live.history.runId, operation.key));
      }
    } catch (RuntimeException thrown) {
      live.fail(Results.explained(operation.key, thrown), scope);
    } catch (Error thrown) {
      var unused =
          live.fail(
              new EffectUnknown(
                  "the outcome of '" + operation.key + "' is unknown: " + thrown, thrown),
              scope);
    }
    synchronized (live.lock) {
      scope.running.remove(operation);
      operation.ready = operation.outcome != null;
      if (operation.ready) {
        live.scheduler.settle(operation, operation.outcome);
      } else {
        scope.queue().remove(operation);
        operation.waiters.forEach(Waiter::wake);
      }
      operation.ended.complete(null);
      live.scheduler.advance(scope);
    }
  }

  /** Returns when it is this outcome's turn. */
  void observe(Operation operation) {
    Scope scope = live.scope();
    Waiter waiter;
    synchronized (live.lock) {
      live.check(scope);
      if (operation.delivered) {
        return;
      }
      if (operation.scope.closed) {
        throw live.fail(
            new FinalFailure(
                "'"
                    + operation.key
                    + "' was started inside a step or effect that has ended. Wait for it there"),
            scope);
      }
      operation.racing = false;
      ThreadScope.current().seen();
      waiter = block(scope, operation);
    }
    await(scope, operation, waiter);
  }

  private Waiter block(Scope scope, Operation operation) {
    Exchange exchange = live.scheduler.exchange;
    // An earlier pass may have acted on a recorded signal.
    boolean isNew = live.history.settled(operation.key).isEmpty();
    Waiter waiter =
        new Waiter(
            scope,
            () -> {
              exchange.watch(operation, -1);
              if (!operation.isLocal()) {
                scope.noteWait();
              }
              // The thread of a cancelled wait may not see its interrupt before the step ends.
              operation.abandoned |=
                  operation.scope.closed
                      && operation.kind == EntryKind.ENTRY_KIND_SIGNAL
                      && isNew
                      && !operation.delivered;
            });
    exchange.watch(operation, 1);
    if (!operation.isLocal()) {
      live.foreignWaits.add(waiter);
    }
    operation.waiters.add(waiter);
    scope.activity.leave(Thread.currentThread());
    live.scheduler.advance(scope);
    return waiter;
  }

  private void await(Scope scope, Operation operation, Waiter waiter) {
    waiter.await(
        () -> {
          synchronized (live.lock) {
            if (cancels(scope, operation)) {
              waiter.wake();
              live.scheduler.advance();
            }
          }
        });
    checkInterrupt(scope, operation);
    if (!operation.delivered || live.isOver(scope)) {
      throw live.exit(scope);
    }
  }

  void checkInterrupt(Scope scope, Operation operation) {
    if (!live.isOver(scope)
        && Thread.currentThread().isInterrupted()
        && cancels(scope, operation)) {
      throw new CancellationException(
          "the thread that waited for '" + operation.key + "' was interrupted");
    }
  }

  /**
   * Handles an interrupt of the calling thread. Returns true if the scope's code has cancelled one
   * of its own threads, as {@code invokeAny} does, which abandons the operation that it called.
   */
  boolean cancels(Scope scope, Operation operation) {
    Thread thread = Thread.currentThread();
    synchronized (live.lock) {
      live.interrupted();
      if (thread.equals(scope.main) || live.isOver(scope)) {
        return false;
      }
      if (thread.equals(operation.caller) && !operation.abandoned) {
        operation.abandoned = true;
        operation.stop();
        checkCancelled(operation);
        live.scheduler.unreadIfAbandoned(operation);
      }
      return true;
    }
  }

  /** A signal on which the run has acted must not return to the buffer. */
  private void checkCancelled(Operation wait) {
    if (wait.kind == EntryKind.ENTRY_KIND_SIGNAL
        && wait.scope.isRoot()
        && live.history
            .find(wait.key)
            .filter(
                entry ->
                    History.isDone(entry)
                        && wait.scope.queue().expected.followed(entry.getOutcome()))
            .isPresent()) {
      wait.abandoned = false;
      String problem =
          "a replay cancelled '"
              + wait.key
              + "', which had received a signal. Give the wait its own timeout, and resume the"
              + " run. If the code has changed, put the change behind run.version";
      boolean isTimeout = live.timedJoins.wasSeen;
      Optional<RuntimeException> again = live.nextReplay(problem, isTimeout ? "" : "cancelled/");
      if (again.isPresent() || isTimeout) {
        live.scheduler.fail(again.orElseGet(() -> new FinalFailure(problem)));
      } else {
        // Every replay has done so without a timeout, so the code has probably ended a listener.
        Invocation.LOG.log(
            Level.WARNING, "run " + live.history.runId + " continues although " + problem);
      }
    }
  }

  /** Returns the entry of a delivered operation. A failed effect throws. */
  RecordedEffect outcome(Operation operation) {
    if (live.scope().isRoot()) {
      live.observer.observed(operation.key);
    }
    if (operation.failure != null) {
      throw operation.isLocal() ? operation.failure : live.fail(operation.failure, live.scope());
    }
    return operation.outcome;
  }
}
