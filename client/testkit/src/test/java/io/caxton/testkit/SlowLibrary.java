package io.caxton.testkit;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Has a lock that a thread outside the run holds for a while, as a cold cache does. */
final class SlowLibrary {
  private final Lock lock = new ReentrantLock();
  private final boolean monitor;

  SlowLibrary(boolean monitor) {
    this.monitor = monitor;
  }

  void call() {
    var held = new CompletableFuture<Void>();
    Thread.ofPlatform().inheritInheritableThreadLocals(false).start(() -> locked(() -> hold(held)));
    while (!held.isDone()) {
      Thread.onSpinWait();
    }
    locked(() -> {});
  }

  private static void hold(CompletableFuture<Void> held) {
    held.complete(null);
    await().pollDelay(Duration.ofMillis(700)).until(() -> true);
  }

  private void locked(Runnable work) {
    if (monitor) {
      synchronized (this) {
        work.run();
      }
      return;
    }
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }
}
