package io.caxton.server.error;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Finds threads that wait for each other. A node that has such may still answer for its status, and
 * look like a member while it is none. For one thread.
 */
public final class Deadlocks {
  private final String briefMonitors;
  private String seen = "";

  /**
   * The JVM sees no circle that goes through a future or a read lock.
   *
   * @param briefMonitors how the class names of monitors begin whose holders never wait for long:
   *     one who does, without a time-out and while others wait for him, counts as deadlocked
   */
  public Deadlocks(String briefMonitors) {
    this.briefMonitors = briefMonitors;
  }

  /**
   * Their stacks, if they stand as they did at the look before: a wait with a time-out closes a
   * circle too, for a while.
   */
  public Optional<String> look() {
    String before = seen;
    seen = stacks();
    return !seen.isEmpty() && seen.equals(before) ? Optional.of(seen) : Optional.empty();
  }

  private String stacks() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long[] circle = Objects.requireNonNullElse(threads.findDeadlockedThreads(), new long[0]);
    long[] ids =
        LongStream.concat(Arrays.stream(circle), waitingHolders(threads))
            .distinct()
            .sorted()
            .toArray();
    if (ids.length == 0) {
      return "";
    }
    return Arrays.stream(threads.getThreadInfo(ids, Integer.MAX_VALUE))
        .filter(Objects::nonNull)
        .map(Deadlocks::describe)
        .collect(Collectors.joining("\n"));
  }

  private LongStream waitingHolders(ThreadMXBean threads) {
    return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
        .filter(one -> one != null && one.getThreadState() == Thread.State.BLOCKED)
        .filter(one -> one.getLockOwnerId() > 0 && one.getLockName().startsWith(briefMonitors))
        .map(blocked -> threads.getThreadInfo(blocked.getLockOwnerId()))
        .filter(holder -> holder != null && holder.getThreadState() == Thread.State.WAITING)
        .filter(holder -> holder.getLockOwnerId() < 0)
        .mapToLong(ThreadInfo::getThreadId);
  }

  private static String describe(ThreadInfo thread) {
    return "%s waits for %s, which %s holds (times blocked or waiting so far: %d)%s"
        .formatted(
            thread.getThreadName(),
            thread.getLockName(),
            Objects.requireNonNullElse(thread.getLockOwnerName(), "no thread"),
            thread.getBlockedCount() + thread.getWaitedCount(),
            Arrays.stream(thread.getStackTrace())
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining()));
  }
}
