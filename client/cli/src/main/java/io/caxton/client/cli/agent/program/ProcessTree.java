package io.caxton.client.cli.agent.program;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Finds and stops the processes that a program started, including those whose parent is gone. */
final class ProcessTree {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** A process that outlasts SIGKILL for this long is another user's, or stuck in the kernel. */
  private static final long KILL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The ids of the processes found so far, and of the sessions that they created. */
  private final Set<Long> known;

  private final Set<String> markers;

  ProcessTree(Set<Long> programs, Set<String> markers) {
    known = new HashSet<>(programs);
    this.markers = markers;
  }

  /** Sends SIGTERM, and SIGKILL after the given time. Returns the ids of any survivors. */
  List<Long> stop(Duration killAfter) {
    List<Long> alive = members();
    // Only once: commands that a program starts in order to clean up must be able to finish.
    alive.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy));
    long killNanos = System.nanoTime() + killAfter.toNanos();
    while (!alive.isEmpty() && System.nanoTime() - killNanos < 0) {
      alive = membersAfterPause();
    }
    killNanos = System.nanoTime();
    while (!alive.isEmpty() && System.nanoTime() - killNanos < KILL_NANOS) {
      alive.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      alive = membersAfterPause();
    }
    return alive;
  }

  private List<Long> membersAfterPause() {
    boolean interrupted = Thread.interrupted();
    LockSupport.parkNanos(POLL_NANOS);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return members();
  }

  /** Scans twice before reporting none, because a process can fork and exit during a scan. */
  List<Long> members() {
    List<Long> members = scan();
    return members.isEmpty() ? scan() : members;
  }

  /** Parents come first: a shell whose child is stopped before it would run its next command. */
  private List<Long> scan() {
    ProcessTable table = ProcessTable.read();
    Map<Long, Long> parents = new HashMap<>();
    Set<Long> inUse = new HashSet<>();
    int before;
    do {
      before = parents.size();
      for (ProcessTable.Entry entry : table.entries()) {
        if (known.contains(entry.pid())
            || known.contains(entry.parent())
            || known.contains(entry.session())
            || (!markers.isEmpty() && markers.contains(table.marker(entry.pid())))) {
          known.add(entry.pid());
          parents.put(entry.pid(), entry.parent());
          inUse.addAll(List.of(entry.pid(), entry.session()));
        }
      }
    } while (parents.size() > before);
    if (!parents.isEmpty()) {
      // The system may give the other ids to unrelated processes.
      known.retainAll(inUse);
    }
    return parents.keySet().stream()
        .sorted(Comparator.comparingLong(pid -> depth(pid, parents)))
        .toList();
  }

  private static long depth(Long pid, Map<Long, Long> parents) {
    return Stream.iterate(pid, parents::containsKey, parents::get).limit(parents.size()).count();
  }
}
