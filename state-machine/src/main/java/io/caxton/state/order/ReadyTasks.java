package io.caxton.state.order;

import io.caxton.state.table.DiskTable;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.IndexRange;
import io.caxton.v1.Task;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the next task that a queue grants: highest priority first, then lowest order. Each
 * capability has its own index range, so a claim never reads a task that the agent cannot run.
 */
public final class ReadyTasks {
  /** A metric reads one row per capability while commands wait. */
  private static final int HEADS_READ_MAX = 1_000;

  private final DiskTable<Task> tasks;
  private final String queue;
  private final IndexRange<Task> plain;
  // Only capabilities that have a ready task; "" stands for none.
  private final NavigableMap<String, IndexRange<Task>> special = new TreeMap<>();

  public ReadyTasks(DiskTable<Task> tasks, String queue) {
    this.tasks = tasks;
    this.queue = queue;
    plain = tasks.range(TaskKeys.inQueue(TaskKeys.PLAIN, queue).build());
  }

  /** Finds the capabilities after a load, reading one task for each. */
  public void rebuild() {
    byte[] prefix = TaskKeys.inQueue(TaskKeys.SPECIAL, queue).build();
    Task task = tasks.first(prefix);
    while (task != null) {
      added(task);
      byte[] next = IndexKey.after(TaskKeys.special(queue, task.getCapability()).build());
      task =
          tasks.freeze().scan(prefix, next, IndexKey.after(prefix), false).findFirst().orElse(null);
    }
  }

  /** The table now indexes this task as ready. */
  public void added(Task task) {
    if (!TaskKeys.isPlain(task)) {
      special.computeIfAbsent(
          task.getCapability(), name -> tasks.range(TaskKeys.special(queue, name).build()));
    }
  }

  /** The table no longer indexes this task as ready. */
  public void removed(Task task) {
    if (!TaskKeys.isPlain(task)) {
      special.computeIfPresent(
          task.getCapability(), (name, range) -> range.isEmpty() ? null : range);
    }
  }

  public boolean isEmpty() {
    return special.isEmpty() && plain.isEmpty();
  }

  /** Whether what an agent can do matters to what it is granted. */
  public boolean hasSpecial() {
    return !special.isEmpty();
  }

  /** Whether there is one that asks for this capability; "" for those that ask for none. */
  public boolean has(String capability) {
    return special.containsKey(capability) || (capability.isEmpty() && !plain.isEmpty());
  }

  /** Sorted; "" among them if there is a special one without. */
  public Set<String> specialCapabilities() {
    return special.keySet();
  }

  /** What an agent of these capabilities is granted next, or null. */
  public Task first(Set<String> capabilities) {
    IndexRange<Task> best = earlier(plain, special.get(""));
    for (String capability : capabilities) {
      best = earlier(best, special.get(capability));
    }
    return best.first();
  }

  private static IndexRange<Task> earlier(IndexRange<Task> best, IndexRange<Task> other) {
    if (other == null) {
      return best;
    }
    byte[] key = best.firstKey();
    return key == null || TaskKeys.isGrantedBefore(other.firstKey(), key) ? other : best;
  }

  /** Whatever it asks for: the next to be purged. There must be one. */
  public Task any() {
    return (plain.isEmpty() ? special.firstEntry().getValue() : plain).first();
  }

  /**
   * The earliest submission among the first task of each priority and capability, or
   * Long.MAX_VALUE.
   */
  public long headSubmittedWallMillis() {
    Stream<Task> byPriority =
        IntStream.range(0, plain.isEmpty() ? 0 : TaskKeys.PRIORITIES)
            .mapToObj(priority -> tasks.first(TaskKeys.plain(queue, priority).build()))
            .filter(Objects::nonNull);
    return Stream.concat(
            byPriority, special.values().stream().limit(HEADS_READ_MAX).map(IndexRange::first))
        .mapToLong(Task::getSubmittedWallMillis)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
