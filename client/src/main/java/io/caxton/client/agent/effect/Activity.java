package io.caxton.client.agent.effect;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells when the threads of a scope have finished reacting to an outcome. */
final class Activity {
  /** Keeps a thread that polls from holding back the outcome that it polls for. */
  private static final long RUNNING_MILLIS_MAX = 2_000;

  /** A lock is usually released soon, but its owner may be waiting for the next outcome. */
  private static final long LOCKED_MILLIS_MAX = 250;

  /** A longer delay of a check shows that the worker has no time for the code's threads either. */
  private static final long CHECK_DELAY_MILLIS_MAX = 100;

  private static final Pattern JOIN =
      Pattern.compile("Future|CountDownLatch|ForkJoin|Condition|Queue|Flock");
  private static final Set<String> POOL_WAITS = Set.of("getTask", "awaitWork", "awaitTermination");
  private static final ClassValue<Boolean> LOCKS =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> blocker) {
          return blocker.getName().contains("Reentrant");
        }
      };

  /** The threads that the code has created, and that have not begun an operation. */
  final AtomicInteger unseenThreads = new AtomicInteger();

  /** The waiters that were woken and have not continued yet. */
  int waking;

  /** The threads that wait for an outcome which has no number. */
  int unordered;

  private long checkDueMillis = Threads.FOREVER;
  private long stalledMillis;

  /** A thread's time between two operations. */
  private static final class Reaction {
    final Thread thread;
    final long begunMillis = Threads.millis();

    /** Since when the thread is busy; 0 if it was seen waiting. */
    long busyMillis;

    long seenMillis;

    /** The part of its busy time that it has spent at locks. */
    long lockedMillis;

    /** A platform thread that has waited without a timeout may now do other work of its pool. */
    boolean over;

    boolean doubtful;

    Reaction(Thread thread, long now) {
      this.thread = thread;
      busyMillis = seenMillis = now;
    }
  }

  /**
   * The threads that are outside operations. The latest is first, because it is most likely busy.
   */
  private final SequencedMap<Thread, Reaction> outside = new LinkedHashMap<>();

  void enter(Thread thread) {
    outside.putFirst(thread, new Reaction(thread, unstalledMillis()));
  }

  /** Says whether {@link #isActive} will be called again as soon as the worker has time. */
  void expectCheck(boolean soon) {
    long now = Threads.millis();
    stalledMillis += Math.max(0, now - checkDueMillis);
    checkDueMillis = soon ? now + CHECK_DELAY_MILLIS_MAX : Threads.FOREVER;
  }

  /** The clock of a reaction's limits, which stands still while a check is overdue. */
  private long unstalledMillis() {
    return Math.min(Threads.millis(), checkDueMillis) - stalledMillis;
  }

  void leave(Thread thread) {
    outside.remove(thread);
  }

  boolean isReacting(Thread thread) {
    return isOutside(thread) && !outside.get(thread).over;
  }

  /**
   * Whether a thread that left an operation within this time waits for a timer, and passes the
   * test.
   */
  boolean isPausing(long millis, Predicate<Thread> test) {
    long since = Threads.millis() - millis;
    return outside.values().stream()
        .takeWhile(each -> each.begunMillis > since)
        .anyMatch(
            each ->
                !each.over
                    && each.thread.getState() == Thread.State.TIMED_WAITING
                    && test.test(each.thread)
                    && !waitsForPool(each.thread));
  }

  private static boolean waitsForPool(Thread thread) {
    return LockSupport.getBlocker(thread) != null
        && Stream.of(thread.getStackTrace())
            .anyMatch(frame -> POOL_WAITS.contains(frame.getMethodName()));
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
      for (var each = outside.values().iterator(); each.hasNext(); ) {
        Reaction reaction = each.next();
        if (reaction.thread.getState() == Thread.State.TERMINATED) {
          each.remove();
        } else if (isBusy(reaction)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isBusy(Reaction reaction) {
    if (reaction.over) {
      return false;
    }
    Thread thread = reaction.thread;
    long limit = limitMillis(thread);
    if (limit == 0) {
      reaction.over =
          !thread.isVirtual()
              && (thread.getState() == Thread.State.WAITING
                  || (reaction.busyMillis != 0 && waitsForPool(thread)));
      reaction.busyMillis = 0;
      return false;
    }
    long now = unstalledMillis();
    if (reaction.busyMillis == 0) {
      // After a timer, a pool's thread may already be doing other work.
      reaction.busyMillis = reaction.seenMillis = now;
      reaction.lockedMillis = 0;
      reaction.doubtful = !thread.isVirtual();
    }
    if (reaction.doubtful && now - reaction.busyMillis >= LOCKED_MILLIS_MAX) {
      reaction.over = true;
    }
    if (limit == LOCKED_MILLIS_MAX) {
      reaction.lockedMillis += now - reaction.seenMillis;
    }
    reaction.seenMillis = now;
    return now - reaction.busyMillis < RUNNING_MILLIS_MAX && reaction.lockedMillis < limit;
  }

  private static boolean isLocked(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    return blocker != null && LOCKS.get(blocker.getClass());
  }

  private static long limitMillis(Thread thread) {
    // The blocker is read on both sides, because the thread may be about to get or miss its lock.
    boolean locked = isLocked(thread);
    return switch (thread.getState()) {
      case NEW, RUNNABLE -> RUNNING_MILLIS_MAX;
      case BLOCKED -> LOCKED_MILLIS_MAX;
      case WAITING, TIMED_WAITING -> locked || isLocked(thread) ? LOCKED_MILLIS_MAX : 0;
      case TERMINATED -> 0;
    };
  }

  /** Whether something other than an outcome might continue the code. */
  boolean mayAdvance() {
    return !outside.isEmpty() || unseenThreads.get() > 0;
  }

  boolean hasOtherThreads() {
    return outside.size() > 1 || waking > 0 || unseenThreads.get() > 0;
  }

  /** Whether a thread sleeps, does I/O or needs a permit, instead of waiting for other threads. */
  boolean isHeldUp() {
    return outside.keySet().stream().anyMatch(Activity::isHeldUp);
  }

  private static boolean isHeldUp(Thread thread) {
    return thread.isAlive() && !JOIN.matcher(blocker(thread)).find();
  }

  boolean isAnotherHeldUp() {
    return outside.values().stream()
        .anyMatch(
            each ->
                !each.over && !each.thread.equals(Thread.currentThread()) && isHeldUp(each.thread));
  }

  /** Whether a thread waits for a task that it has submitted to an executor. */
  boolean waitsForTask() {
    return outside.keySet().stream().anyMatch(thread -> blocker(thread).endsWith("Task"));
  }

  static boolean isInTimedJoin(Thread thread) {
    return thread.getState() == Thread.State.TIMED_WAITING && JOIN.matcher(blocker(thread)).find();
  }

  private static String blocker(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    return blocker == null ? "" : blocker.getClass().getName();
  }
}
