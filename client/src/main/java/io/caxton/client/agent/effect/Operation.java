package io.caxton.client.agent.effect;

import io.caxton.v1.EntryKind;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A step, effect, value, wait or join that an invocation has begun. */
public final class Operation {
  private static final long OVERDUE_MILLIS = 60_000;

  final Scope scope;
  final String key;
  final EntryKind kind;
  final List<Waiter> waiters = new ArrayList<>();
  final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** Completes when it has an outcome, or will not get one in this invocation. */
  final CompletableFuture<Void> ended = new CompletableFuture<>();

  final long begunMillis = Threads.millis();
  Origin origin = Origin.getDefaultInstance();

  /** Its origin has been sent, and can no longer change. */
  boolean placed;

  /** An inserted step that has held back the other outcomes for too long. */
  boolean overdue;

  /** How long a wait holds up its caller, or -1 if that depends on other operations. */
  long pauseMillis = -1;

  /** The number of its outcome, or 0 until that is known. */
  int number;

  /** The failure after which it tries again. A late response can still report that one. */
  int superseded;

  /** The outcome is final, and {@link #outcome} or {@link #failure} has it. */
  boolean ready;

  boolean delivered;

  /** The entry, with its result loaded from any object store. */
  RecordedEffect outcome;

  RuntimeException failure;

  /** Set while a replay keeps the operation from acting. */
  CompletableFuture<Void> admitted;

  /** The write of the last wait or child that was started before it. */
  CompletableFuture<Void> after;

  /** What it waits for between tries, if that may suspend the run. */
  volatile CompletableFuture<?> waitingFor;

  /** The try that is running. */
  Scope inner;

  /** A step that entered a race. The run can end or suspend without its result. */
  boolean racing;

  /** The undecided races in which it takes part. */
  int contests;

  final Thread starter = Thread.currentThread();

  /** The thread that waits for it inside the call that began it, if there is one. */
  Thread caller;

  /** Its caller was interrupted or has returned, so nothing will read its outcome. */
  volatile boolean abandoned;

  volatile boolean says;

  /** Its tries have a timeout. */
  boolean timed;

  /** A pool's thread began it while a try was running, and may work for that try. */
  boolean mayBeNested;

  /** Its lag may hide a timeout, because another thread got an outcome just before it began. */
  boolean followsPause;

  Operation(Scope scope, String key, EntryKind kind) {
    this.scope = scope;
    this.key = key;
    this.kind = kind;
  }

  /** The key as it is recorded. */
  public String key() {
    return key;
  }

  boolean isLocal() {
    return isLocal(kind);
  }

  static boolean isLocal(EntryKind kind) {
    return kind == EntryKind.ENTRY_KIND_EFFECT
        || kind == EntryKind.ENTRY_KIND_STEP
        || kind == EntryKind.ENTRY_KIND_VALUE;
  }

  boolean isStep() {
    return kind == EntryKind.ENTRY_KIND_STEP;
  }

  /** Completes when its scope may end. A stopped step on the code's own thread may never return. */
  CompletableFuture<Void> left() {
    if (!isStep() || caller == null) {
      return ended;
    }
    CompletableFuture<Void> left = ended.copy();
    var unused =
        stopped.thenRun(
            () -> {
              if (abandoned && inner != null) {
                left.complete(null);
              }
            });
    return left;
  }

  /** An inserted step holds back the other outcomes, which keeps the order of their branches. */
  void limitInsertion() {
    Threads.after(
        OVERDUE_MILLIS,
        CompletableFuture.anyOf(ended, scope.live.scheduler.closed),
        () -> {
          synchronized (scope.live.lock) {
            if (!ended.isDone() && !timed && !scope.closed) {
              overdue = true;
              scope.live.scheduler.advance(scope);
            }
          }
        });
  }

  boolean isAwaited() {
    return !waiters.isEmpty() || contests > 0;
  }

  boolean hasCode() {
    return isLocal() && kind != EntryKind.ENTRY_KIND_VALUE;
  }

  boolean isIdle(boolean writesStalled) {
    if (stopped.isDone()) {
      return false;
    }
    if (racing && contests == 0 && nestedEffect().isEmpty()) {
      return true;
    }
    if (inner != null) {
      return inner.isIdle(writesStalled);
    }
    CompletableFuture<?> awaited = waitingFor;
    return after.isDone() ? awaited != null && !awaited.isDone() : writesStalled;
  }

  /** Stops a step once the effects inside it that may have acted have their outcomes. */
  void cancel() {
    racing = false;
    nestedEffect().ifPresentOrElse(effect -> effect.ended.thenRun(this::cancel), this::stop);
  }

  private Optional<Operation> nestedEffect() {
    return inner == null
        ? Optional.empty()
        : inner.running.stream()
            .flatMap(
                each ->
                    each.kind == EntryKind.ENTRY_KIND_EFFECT
                        ? scope
                            .live
                            .history
                            .find(each.key)
                            .filter(entry -> !History.isSettled(entry))
                            .map(entry -> each)
                            .stream()
                        : each.nestedEffect().stream())
            .findFirst();
  }

  void stop() {
    stopped.complete(null);
    if (inner != null) {
      inner.close();
    }
  }
}
