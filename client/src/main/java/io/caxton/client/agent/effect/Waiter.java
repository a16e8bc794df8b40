package io.caxton.client.agent.effect;

import java.util.concurrent.CompletableFuture;

/** A thread of a scope's code that is inside an operation. Only {@link #await} needs no lock. */
final class Waiter {
  private final Scope scope;
  private final Runnable onWake;

  final Thread thread = Thread.currentThread();

  /** Other runs may need a platform thread, so a cached handler must not keep one. */
  final boolean pooled = !thread.isVirtual();

  private final CompletableFuture<Void> gate = new CompletableFuture<>();

  Waiter(Scope scope, Runnable onWake) {
    this.scope = scope;
    this.onWake = onWake;
    scope.waiters.add(this);
  }

  void wake() {
    if (scope.waiters.remove(this)) {
      scope.activity.waking++;
      onWake.run();
      gate.complete(null);
    }
  }

  void await(Runnable onInterrupt) {
    Threads.await(Threads.FOREVER, onInterrupt, gate);
    synchronized (scope.live.lock) {
      scope.activity.enter(Thread.currentThread());
      scope.activity.waking--;
    }
  }
}
