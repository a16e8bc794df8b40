package io.caxton.client.agent.effect;

import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a thread is doing, as far as another thread can see. */
enum Progress {
  RUNNING,
  LOCKED,
  WAITING;

  /** The frames between the code that asks for a lock and its parked thread. */
  private static final Pattern PARKING =
      Pattern.compile(
          "jdk\\.internal\\.(misc|vm)\\.|java\\.lang\\.(System|VirtualThread)"
              + "|java\\.util\\.concurrent\\.locks\\.");

  private static final ClassValue<Boolean> LOCKS =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> blocker) {
          return blocker.getName().contains("Reentrant");
        }
      };

  static Progress of(Thread thread) {
    // The blocker is read on both sides, because the thread may be about to get or miss its lock.
    boolean locked = isLocked(thread);
    return switch (thread.getState()) {
      case NEW, RUNNABLE -> RUNNING;
      case BLOCKED -> LOCKED;
      case WAITING, TIMED_WAITING -> locked || isLocked(thread) ? LOCKED : WAITING;
      case TERMINATED -> WAITING;
    };
  }

  private static boolean isLocked(Thread thread) {
    Object blocker = LockSupport.getBlocker(thread);
    return blocker != null && LOCKS.get(blocker.getClass());
  }

  /**
   * Whether one of the waiting threads may hold the lock that this thread needs. The JVM does not
   * name an owner that is virtual, so any thread inside the class that asks for the lock counts.
   */
  static boolean isBehind(Thread thread, Stream<Thread> waiting) {
    Optional<String> asker =
        classesOf(thread).filter(name -> !PARKING.matcher(name).lookingAt()).findFirst();
    // Every waiter is inside the engine, but holds none of its locks.
    return asker.filter(name -> !name.startsWith("io.caxton.client.agent.")).isPresent()
        && of(thread) == LOCKED
        && waiting.anyMatch(each -> classesOf(each).anyMatch(asker.get()::equals));
  }

  /** A nested class counts as the outermost one. */
  private static Stream<String> classesOf(Thread thread) {
    return Stream.of(thread.getStackTrace()).map(frame -> frame.getClassName().split("\\$", 2)[0]);
  }
}
