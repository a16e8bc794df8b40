package io.caxton.client.agent.effect;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** Tells when the threads of a scope have finished reacting to an outcome. */
final class Activity {
  /** Keeps a thread that polls from holding back the outcome that it polls for. */
  private static final long RUNNING_MILLIS_MAX = 2_000;

  /** A lock is usually released soon, but its owner may be waiting for the next outcome. */
  private static final long LOCKED_MILLIS_MAX = 250;

  private static final Pattern JOIN =
      Pattern.compile("Future|CountDownLatch|ForkJoin|Condition|Queue|Flock");

  /** The threads that the code has created, and that have not begun an operation. */
  final AtomicInteger unseenThreads = new AtomicInteger();

  /** The waiters that were woken and have not continued yet. */
  int waking;

  /** The threads that wait for an outcome which has no number. */
  int unordered;

  /**
   * The threads that are outside operations, and since when each is busy; 0 if it was seen waiting.
   */
  private final Map<Thread, Long> outside = new HashMap<>();

  void enter(Thread thread) {
    outside.put(thread, Threads.millis());
  }

  void leave(Thread thread) {
    outside.remove(thread);
  }

  boolean isOutside(Thread thread) {
    return outside.containsKey(thread);
  }

  boolean isActive() {
    if (waking > 0) {
      return true;
    }
    // A thread can wake one that the first scan has passed, and then wait itself.
    for (int scan = 0; scan < 2 && !outside.isEmpty(); scan++) {
      if (outside.entrySet().stream().anyMatch(Activity::isBusy)) {
        return true;
      }
      outside.keySet().removeIf(thread -> !thread.isAlive());
    }
    return false;
  }

  private static boolean isBusy(Map.Entry<Thread, Long> since) {
    Thread thread = since.getKey();
    long limit = limitMillis(thread);
    if (limit == 0) {
      since.setValue(0L);
    } else if (since.getValue() == 0 && thread.isVirtual()) {
      // A platform thread that has waited may now be doing other work of its pool.
      since.setValue(Threads.millis());
    }
    return since.getValue() != 0 && Threads.millis() - since.getValue() < limit;
  }

  private static long limitMillis(Thread thread) {
    // The blocker is read on both sides, because the thread may be about to get or miss its lock.
    boolean locked = blocker(thread).contains("Reentrant");
    return switch (thread.getState()) {
      case NEW, RUNNABLE -> RUNNING_MILLIS_MAX;
      case BLOCKED -> LOCKED_MILLIS_MAX;
      case WAITING, TIMED_WAITING ->
          locked || blocker(thread).contains("Reentrant") ? LOCKED_MILLIS_MAX : 0;
      case TERMINATED -> 0;
    };
  }

  /** Whether something other than an outcome might continue the code. */
  boolean mayAdvance() {
    return !outside.isEmpty() || unseenThreads.get() > 0;
  }

  /** Whether a thread sleeps, does I/O or needs a permit, instead of waiting for other threads. */
  boolean isHeldUp() {
    return outside.keySet().stream()
        .anyMatch(thread -> thread.isAlive() && !JOIN.matcher(blocker(thread)).find());
  }

  private static String blocker(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    return blocker == null ? "" : blocker.getClass().getName();
  }
}
