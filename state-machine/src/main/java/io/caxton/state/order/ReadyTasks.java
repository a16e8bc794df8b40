package io.caxton.state.order;

import io.caxton.state.table.DiskTable;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.IndexRange;
import io.caxton.v1.Task;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the next task that a queue grants: highest priority first, then lowest order or turn. Each
 * capability has its own index range, so a claim never reads a task that the agent cannot run.
 */
public final class ReadyTasks {
  /** A task that is read only if it wins. The rank is null if there is no task. */
  private record Candidate(byte[] rank, Supplier<Task> task) {
    Candidate orEarlier(Candidate other) {
      return rank == null || (other.rank != null && TaskKeys.isGrantedBefore(other.rank, rank))
          ? other
          : this;
    }
  }

  /** A metric reads one row per capability while commands wait. */
  private static final int HEADS_READ_MAX = 1_000;

  private final DiskTable<Task> tasks;
  private final String queue;
  private final FairTurns fair;
  private final IndexRange<Task> plain;
  // Only capabilities that have a ready task; "" stands for none.
  private final NavigableMap<String, IndexRange<Task>> special = new TreeMap<>();

  public ReadyTasks(DiskTable<Task> tasks, String queue, FairTurns fair) {
    this.fair = fair;
    this.tasks = tasks;
    this.queue = queue;
    plain = tasks.range(TaskKeys.inQueue(TaskKeys.PLAIN, queue).build());
  }

  /** Finds the capabilities after a load, reading one task for each. */
  public void rebuild() {
    fair.rebuild();
    byte[] prefix = TaskKeys.inQueue(TaskKeys.SPECIAL, queue).build();
    Task task = tasks.first(prefix);
    while (task != null) {
      added(task);
      byte[] next = IndexKey.after(TaskKeys.special(queue, VersionedCapability.of(task)).build());
      task =
          tasks.freeze().scan(prefix, next, IndexKey.after(prefix), false).findFirst().orElse(null);
    }
  }

  /** The table now indexes this task as ready. */
  public void added(Task task) {
    if (!task.getFairnessKey().isEmpty()) {
      fair.added(task);
    } else if (!TaskKeys.isPlain(task)) {
      special.computeIfAbsent(
          VersionedCapability.of(task), name -> tasks.range(TaskKeys.special(queue, name).build()));
    }
  }

  /** The table no longer indexes this task as ready. */
  public void removed(Task task) {
    if (!task.getFairnessKey().isEmpty()) {
      fair.removed(task);
      return;
    }
    if (!TaskKeys.isPlain(task)) {
      special.computeIfPresent(
          VersionedCapability.of(task), (name, range) -> range.isEmpty() ? null : range);
    }
    if (!fair.isEmpty() && !hasWithoutKey(VersionedCapability.of(task))) {
      fair.removeWithoutKey(VersionedCapability.of(task));
    }
  }

  /** A claim has taken this task, so the other fairness keys go first. */
  public void endTurn(Task task) {
    if (!fair.isEmpty()
        && (!task.getFairnessKey().isEmpty() || hasWithoutKey(VersionedCapability.of(task)))) {
      fair.endTurn(task);
    }
  }

  public boolean isEmpty() {
    return special.isEmpty() && fair.isEmpty() && plain.isEmpty();
  }

  /** Whether what an agent can do matters to what it is granted. */
  public boolean hasSpecial() {
    return !special.isEmpty() || !fair.isEmpty();
  }

  /** Whether there is one that asks for this capability; "" for those that ask for none. */
  public boolean has(String capability) {
    return hasWithoutKey(capability) || fair.openCapabilities().contains(capability);
  }

  private boolean hasWithoutKey(String capability) {
    return special.containsKey(capability) || (capability.isEmpty() && !plain.isEmpty());
  }

  /** Sorted; "" among them if there is a special one without. */
  public Set<String> specialCapabilities() {
    if (fair.isEmpty()) {
      return special.keySet();
    }
    Set<String> all = new TreeSet<>(special.keySet());
    all.addAll(fair.openCapabilities());
    return all;
  }

  /** What an agent of these capabilities is granted next, or null. */
  public Task first(Set<String> capabilities) {
    if (!fair.isEmpty()) {
      return firstInTurn(capabilities);
    }
    IndexRange<Task> best = earlier(plain, special.get(""));
    for (String capability : capabilities) {
      best = earlier(best, special.get(capability));
    }
    return best.first();
  }

  /** The same for an agent that only continues the runs of its version. */
  public Task firstPinned(Set<String> capabilities) {
    return capabilities.stream()
        .filter(VersionedCapability::isPinned)
        .map(capability -> inTurn(capability, special.get(capability)))
        .reduce(Candidate::orEarlier)
        .filter(best -> best.rank != null)
        .map(best -> best.task.get())
        .orElse(null);
  }

  private Task firstInTurn(Set<String> capabilities) {
    Candidate best = inTurn("", earlier(plain, special.get("")));
    for (String capability : capabilities) {
      best = best.orEarlier(inTurn(capability, special.get(capability)));
    }
    return best.rank == null ? null : best.task.get();
  }

  private Candidate inTurn(String capability, IndexRange<Task> withoutKey) {
    Candidate keyed = new Candidate(fair.rank(capability), () -> fair.first(capability));
    byte[] key = withoutKey == null ? null : withoutKey.firstKey();
    return key == null
        ? keyed
        : keyed.orEarlier(new Candidate(fair.rankWithoutKey(capability, key), withoutKey::first));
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
    if (plain.isEmpty() && special.isEmpty()) {
      return fair.oldest();
    }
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
        .reduce(
            fair.isEmpty() ? Long.MAX_VALUE : fair.oldest().getSubmittedWallMillis(), Math::min);
  }
}
