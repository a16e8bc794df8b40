package io.caxton.client.agent.effect;

import com.google.common.base.Suppliers;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells when the threads of a scope have finished reacting to an outcome. */
final class Activity {
  /** Keeps a thread that polls from holding back the outcome that it polls for. */
  private static final long RUNNING_MILLIS_MAX = 2_000;

  /** Applies instead at a lock whose owner may be waiting for the next outcome. */
  private static final long LOCKED_MILLIS_MAX = 250;

  /** A longer delay of a check shows that the worker has no time for the code's threads either. */
  private static final long CHECK_DELAY_MILLIS_MAX = 100;

  /** In an overloaded worker, one thread can lack a CPU for seconds while the checks have one. */
  private static final long OVERTIME_MILLIS = 10_000;

  private static volatile long overloadedUntilMillis;

  private static final Pattern JOIN =
      Pattern.compile("Future|CountDownLatch|ForkJoin|Condition|Queue|Flock");
  private static final Set<String> POOL_WAITS = Set.of("getTask", "awaitWork", "awaitTermination");

  /** The threads that the code has created, and that have not begun an operation. */
  final AtomicInteger unseenThreads = new AtomicInteger();

  /** The waiters that were woken and have not continued yet. */
  int waking;

  /** The threads that wait for an outcome which has no number. */
  int unordered;

  private final Set<Waiter> waiters;
  private long checkDueMillis = Threads.FOREVER;
  private long stalledMillis;

  /** A thread's time between two operations. */
  private static final class Reaction {
    final Thread thread;
    final long begunMillis = Threads.millis();

    /** Since when the thread is busy; 0 if it was seen waiting. */
    long busyMillis;

    /** When it was last seen busy. */
    long seenMillis;

    /** The part of its busy time that it has spent at locks. */
    long lockedMillis;

    /** It has spent its time for locks at one that a waiter may hold. */
    boolean behindWaiter;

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

  Activity(Set<Waiter> waiters) {
    this.waiters = waiters;
  }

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

  /** Takes the time by which an alarm of any run was late. */
  static void noteDelay(long millis) {
    if (millis > CHECK_DELAY_MILLIS_MAX) {
      overloadedUntilMillis = Threads.millis() + OVERTIME_MILLIS;
    }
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
    Supplier<Set<String>> waiterClasses =
        Suppliers.memoize(() -> Progress.classesOf(waiters.stream().map(each -> each.thread)));
    // A thread can wake one that the first scan has passed, and then wait itself.
    for (int scan = 0; scan < 2 && !outside.isEmpty(); scan++) {
      for (var each = outside.values().iterator(); each.hasNext(); ) {
        Reaction reaction = each.next();
        if (reaction.thread.getState() == Thread.State.TERMINATED) {
          each.remove();
        } else if (isBusy(reaction, waiterClasses)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isBusy(Reaction reaction, Supplier<Set<String>> waiterClasses) {
    if (reaction.over) {
      return false;
    }
    Thread thread = reaction.thread;
    Progress progress = Progress.of(thread);
    if (progress == Progress.WAITING) {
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
      reaction.behindWaiter = false;
      reaction.doubtful = !thread.isVirtual();
    }
    if (reaction.doubtful && now - reaction.busyMillis >= LOCKED_MILLIS_MAX) {
      reaction.over = true;
    }
    boolean locked = progress == Progress.LOCKED;
    reaction.lockedMillis += locked ? now - reaction.seenMillis : 0;
    reaction.seenMillis = now;
    long overtime = Threads.millis() < overloadedUntilMillis ? OVERTIME_MILLIS : 0;
    if (now - reaction.busyMillis >= RUNNING_MILLIS_MAX + overtime) {
      return false;
    }
    if (!reaction.behindWaiter && reaction.lockedMillis >= LOCKED_MILLIS_MAX) {
      reaction.lockedMillis = 0;
      reaction.behindWaiter = Progress.isLockedIn(thread, waiterClasses.get());
    }
    return !(locked && reaction.behindWaiter);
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
