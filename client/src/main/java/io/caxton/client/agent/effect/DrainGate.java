package io.caxton.client.agent.effect;

import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.RetryAfter;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Releases the run of a draining worker before a call that its grace period might cut off. */
final class DrainGate {
  private static final long CHECK_MILLIS = 100;

  private final Invocation live;
  private volatile long longestCallMillis;

  DrainGate(Invocation live) {
    this.live = live;
  }

  /** Needs the lock. A try that has waited for the cluster says nothing about the next call. */
  void tried(Scope scope, long millis) {
    if (scope.waitedUntilMillis < 0) {
      longestCallMillis = Math.max(longestCallMillis, millis);
    }
  }

  /** Returns if the operation may start a try. */
  void pass(Operation operation, EffectPolicy policy) {
    OptionalLong left = live.host.graceLeftMillis();
    if (left.isEmpty()
        || !operation.scope.isRoot()
        || operation.mayBeNested
        || (policy.hold().isEmpty() && left.getAsLong() >= longestCallMillis * 3 / 2)) {
      return;
    }
    // Running tries finish first, because the release would unwind the pool threads that they use.
    CompletableFuture<?>[] others;
    synchronized (live.lock) {
      others = live.root.tries().map(each -> each.ended).toArray(CompletableFuture<?>[]::new);
    }
    CompletableFuture<?> finished = CompletableFuture.allOf(others);
    long end = Threads.millis() + left.getAsLong();
    while (!finished.isDone() && Threads.millis() < end) {
      new TryPauses(live, operation).await(finished, CHECK_MILLIS);
      if (aTryWaitsForPool()) {
        return;
      }
    }
    throw RetryAfter.release(Duration.ofMillis(1), "the agent is stopping");
  }

  /** Such a try may be waiting for the very operation that is held back. */
  private boolean aTryWaitsForPool() {
    synchronized (live.lock) {
      return live.root.tries().anyMatch(each -> each.inner.activity.waitsForTask());
    }
  }
}
