package io.caxton.client.agent.effect;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
   * Whether the thread asks for a lock in one of these classes. The JVM does not name an owner that
   * is virtual, so any thread inside that class may be the owner.
   */
  static boolean isLockedIn(Thread thread, Set<String> classes) {
    Optional<String> asker =
        classesOf(thread).filter(name -> !PARKING.matcher(name).lookingAt()).findFirst();
    return asker.filter(classes::contains).isPresent() && of(thread) == LOCKED;
  }

  /** Omits the engine, which holds none of its locks while it waits. */
  static Set<String> classesOf(Stream<Thread> waiters) {
    return waiters
        .flatMap(Progress::classesOf)
        .filter(name -> !name.startsWith("io.caxton.client.agent."))
        .collect(Collectors.toSet());
  }

  /** A nested class counts as the outermost one. */
  private static Stream<String> classesOf(Thread thread) {
    return Stream.of(thread.getStackTrace()).map(frame -> frame.getClassName().split("\\$", 2)[0]);
  }
}
