package io.caxton.client.agent.effect;

import io.caxton.client.agent.Suspended;
import io.caxton.v1.EntryKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * The waits of threads that the run did not create. Such a thread may work for the handler or for a
 * running try, so a suspension must be harmless in both cases.
 */
final class ForeignWaits {
  /** A try that ends this soon after such a thread was unwound may have caught its exception. */
  private static final long REACTION_MILLIS = 100;

  /** A try has ended by itself during the unwinding, so the handler can continue. */
  volatile boolean advanced;

  private final Invocation live;

  /** The tries that were running when each wait began. */
  private final Map<Waiter, List<Scope>> waits = new HashMap<>();

  private List<Operation> unwound = List.of();
  private long unwoundMillis;

  ForeignWaits(Invocation live) {
    this.live = live;
  }

  void add(Waiter waiter) {
    if (ThreadScope.current().in(live).isEmpty()) {
      // If a pool has called the try, the other threads of that pool are probably its siblings.
      List<Scope> tries =
          live.root
              .tries()
              .filter(each -> each.caller == null || each.caller.isVirtual())
              .map(each -> each.inner)
              .toList();
      if (!tries.isEmpty()) {
        waits.put(waiter, tries);
      }
    }
  }

  /** Returns the tries that may be waiting for such a thread, if nothing else is running. */
  List<Operation> blockedTries() {
    Scope root = live.root;
    waits.keySet().retainAll(root.waiters);
    return !waits.isEmpty()
            && root.running.stream().allMatch(this::isBlocked)
            && !root.activity.isActive()
        ? root.tries().toList()
        : List.of();
  }

  private boolean isBlocked(Operation operation) {
    Scope inner = operation.inner;
    if (inner == null) {
      // A suspension that waits for a budget makes the running effects unknown.
      return operation.kind != EntryKind.ENTRY_KIND_EFFECT && operation.isIdle(false);
    }
    return operation.isIdle(false)
        || (waits.values().stream().anyMatch(tries -> tries.contains(inner))
            && !inner.activity.isActive()
            && !inner.activity.isHeldUp()
            && inner.running.stream().allMatch(this::isBlocked));
  }

  /**
   * Unwinds only the waiting threads, so that a try which does not need them records its result.
   */
  void unwind(List<Operation> tries, Suspended why) {
    unwound = tries;
    unwoundMillis = Threads.millis();
    live.scheduler.fail(why);
  }

  /** The calling thread is about to get the exception that ends the attempt. */
  void exit() {
    if (unwound.isEmpty()) {
      // It may be working for the try that the handler waits for.
      live.root
          .tries()
          .filter(each -> live.root.main.equals(each.caller))
          .forEach(each -> each.inner.incomplete = true);
    } else {
      unwoundMillis = Threads.millis();
    }
  }

  /** Whether the end of this try may be the result of {@link #unwind}. */
  boolean hasEnded(Operation operation, Future<?> code) {
    if (!unwound.contains(operation) || operation.inner.incomplete) {
      return false;
    }
    boolean ended =
        Threads.millis() - unwoundMillis < REACTION_MILLIS
            || (code.state() == Future.State.FAILED
                && RetryRequests.causes(code.exceptionNow()).contains(live.scheduler.ended.join()));
    advanced |= !ended;
    return ended;
  }
}
