package io.caxton.client.agent.effect;

import io.caxton.client.agent.FinalFailure;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** State that only the handler itself may change, because a replay skips steps and effects. */
final class GuardedState {
  /**
   * Beyond this, snapshots may take a tenth of the time, so many fast steps on a large state are
   * sampled.
   */
  private static final long FREE_MILLIS = 1_000;

  private final Supplier<?> snapshot;
  private final String problem;
  private final long begunMillis = Threads.millis();
  private final AtomicLong spentMillis = new AtomicLong();

  GuardedState(Supplier<?> snapshot, String problem) {
    this.snapshot = snapshot;
    this.problem = problem;
  }

  /** Checks the code only if the handler can do nothing but wait for it. */
  <T> T around(Operation operation, Callable<T> code) throws Exception {
    if (spentMillis.get() > FREE_MILLIS + (Threads.millis() - begunMillis) / 10) {
      return code.call();
    }
    Optional<?> before = read(operation);
    try {
      return code.call();
    } finally {
      if (before.isPresent() && !read(operation).map(before.get()::equals).orElse(true)) {
        operation.scope.live.scheduler.fail(new FinalFailure(problem.formatted(operation.key)));
      }
    }
  }

  private Optional<?> read(Operation operation) {
    Scope root = operation.scope.live.root;
    synchronized (root.live.lock) {
      if (!operation.scope.isRoot()
          || !root.main.equals(operation.caller)
          || root.waiters.size() != 1
          || root.activity.mayAdvance()) {
        return Optional.empty();
      }
    }
    long start = Threads.millis();
    try {
      return Optional.of(snapshot.get());
    } catch (RuntimeException notEncodableYet) {
      return Optional.empty();
    } finally {
      spentMillis.addAndGet(Threads.millis() - start);
    }
  }
}
