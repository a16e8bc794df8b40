package io.caxton.client.agent.effect;

import io.caxton.v1.EntryKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The waits of threads that the run did not create. Such a thread may work for the handler or for a
 * running try, so a suspension never unwinds it: the handler is pinned or keeps its grant.
 */
final class ForeignWaits {

  private final Invocation live;

  /** The tries that were running when each wait began. */
  private final Map<Waiter, List<Scope>> waits = new HashMap<>();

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

  /** Whether such a thread began to wait during this try, and still waits. */
  boolean mayBlock(Scope scope) {
    return live.root.waiters.stream()
        .anyMatch(each -> waits.getOrDefault(each, List.of()).contains(scope));
  }

  /** The calling thread is about to get the exception that ends the attempt. */
  void exit() {
    // It may be working for the try that the handler waits for.
    live.root
        .tries()
        .filter(each -> live.root.main.equals(each.caller))
        .forEach(each -> each.inner.incomplete = true);
  }
}
