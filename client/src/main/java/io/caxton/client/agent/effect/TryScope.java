package io.caxton.client.agent.effect;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * One try of an effect, or the handler itself. Effects started inside it get its key as a prefix.
 */
final class TryScope {
  final String prefix;
  final Set<String> keys = ConcurrentHashMap.newKeySet();
  final Set<Thread> asyncEffects = ConcurrentHashMap.newKeySet();
  final Set<StepTries> steps = ConcurrentHashMap.newKeySet();
  final Semaphore asyncEnded = new Semaphore(0);

  /** The running steps that took part in a race. The scope ends without their results. */
  final Set<StepTries> racers = ConcurrentHashMap.newKeySet();

  private final Optional<TryScope> parent;

  /** Something inside it ended the attempt, so what it returns or throws is not its outcome. */
  volatile boolean incomplete;

  /** An effect on another thread ended the attempt, and this try may have been its caller. */
  volatile boolean doubtful;

  private volatile boolean closed;

  TryScope() {
    prefix = "";
    parent = Optional.empty();
  }

  TryScope(TryScope parent, String key) {
    prefix = key + '/';
    this.parent = Optional.of(parent);
  }

  void close() {
    closed = true;
  }

  /** Code that still runs in a closed scope has outlived a timeout and must start nothing. */
  boolean isClosed() {
    return closed || parent.filter(TryScope::isClosed).isPresent();
  }

  boolean isBusy() {
    return asyncEffects.size() > racers.size();
  }

  void awaitAsyncEffects() {
    racers.forEach(StepTries::abandon);
    while (!asyncEffects.isEmpty()) {
      try {
        for (Thread thread : asyncEffects) {
          thread.join();
        }
      } catch (InterruptedException toldToStop) {
        asyncEffects.forEach(Thread::interrupt);
      }
    }
  }
}
