package io.caxton.server.error;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds threads that wait for each other's locks. A node that has such may still answer for its
 * status, and look like a member while it is none. For one thread.
 */
public final class Deadlocks {
  private String seen = "";

  /**
   * Their stacks, if they stand as they did at the look before: a wait with a time-out closes a
   * circle too, for a while.
   */
  public Optional<String> look() {
    String before = seen;
    seen = stacks();
    return !seen.isEmpty() && seen.equals(before) ? Optional.of(seen) : Optional.empty();
  }

  private static String stacks() {
    long[] ids = ManagementFactory.getThreadMXBean().findDeadlockedThreads();
    if (ids == null) {
      return "";
    }
    Arrays.sort(ids);
    return Arrays.stream(ManagementFactory.getThreadMXBean().getThreadInfo(ids, Integer.MAX_VALUE))
        .filter(Objects::nonNull)
        .map(Deadlocks::describe)
        .collect(Collectors.joining("\n"));
  }

  private static String describe(ThreadInfo thread) {
    return "%s waits for %s, which %s holds (its wait number %d)%s"
        .formatted(
            thread.getThreadName(),
            thread.getLockName(),
            thread.getLockOwnerName(),
            thread.getBlockedCount() + thread.getWaitedCount(),
            Arrays.stream(thread.getStackTrace())
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining()));
  }
}
