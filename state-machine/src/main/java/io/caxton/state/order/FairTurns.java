package io.caxton.state.order;

import io.caxton.state.table.DiskTable;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.IndexRange;
import io.caxton.v1.StoredTurn;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The rotation among the fairness keys of one queue. Each key, capability and priority with a ready
 * task has one row on disk, so a waiting key needs no object on the heap.
 *
 * <p>Tasks without a key stay in their own indexes. They have rows only while the queue has ready
 * tasks with a key, to record when they were last served.
 */
public final class FairTurns {
  private final DiskTable<Task> tasks;
  private final DiskTable<StoredTurn> turns;
  private final String queue;
  private final LongSupplier nextTurn;
  // Only capabilities for which a key below its limit has a ready task.
  private final NavigableMap<String, IndexRange<StoredTurn>> open = new TreeMap<>();
  private final Map<String, Integer> running = new TreeMap<>();
  // Null while no ready task has a key.
  private IndexRange<Task> ready;
  private int runningMax = Integer.MAX_VALUE;

  public FairTurns(
      DiskTable<Task> tasks, DiskTable<StoredTurn> turns, String queue, LongSupplier nextTurn) {
    this.tasks = tasks;
    this.turns = turns;
    this.queue = queue;
    this.nextTurn = nextTurn;
  }

  /** Finds the capabilities after a load, reading one row for each. */
  void rebuild() {
    ready = readyRange().isEmpty() ? null : readyRange();
    byte[] prefix = TaskKeys.inQueue(TurnKeys.NEXT, queue).build();
    StoredTurn row = turns.first(prefix);
    while (row != null) {
      refresh(row.getCapability());
      byte[] next = IndexKey.after(TurnKeys.next(queue, row.getCapability()).build());
      row =
          turns.freeze().scan(prefix, next, IndexKey.after(prefix), false).findFirst().orElse(null);
    }
  }

  private IndexRange<Task> readyRange() {
    return tasks.cursor(TaskKeys.inQueue(TaskKeys.FAIR, queue).build());
  }

  /** Whether no ready task has a key. Keys at their limit count too. */
  boolean isEmpty() {
    return ready == null;
  }

  /** The task with a key that has been ready for longest. There must be one. */
  Task oldest() {
    return ready.first();
  }

  /** Sorted; "" stands for tasks without a capability. */
  Set<String> openCapabilities() {
    return open.keySet();
  }

  /**
   * The priority and turn of the next key with this capability, as the end of an index key, or
   * null.
   */
  byte[] rank(String capability) {
    IndexRange<StoredTurn> range = open.get(capability);
    return range == null ? null : range.firstKey();
  }

  /** The same for the first task without a key, given its index key. */
  byte[] rankWithoutKey(String capability, byte[] key) {
    int priority = TaskKeys.priorityOf(key);
    StoredTurn served = turns.get(TurnKeys.id(queue, "", capability, priority));
    return served == null || served.getTurn() < IndexKey.numberFromEnd(key, 0)
        ? key
        : TaskKeys.ranked(TurnKeys.next(queue, capability), priority, served.getTurn());
  }

  /** The task that {@link #rank} stands for. */
  Task first(String capability) {
    return tasksOf(open.get(capability).first()).first();
  }

  private IndexRange<Task> tasksOf(StoredTurn row) {
    IndexKey prefix =
        TaskKeys.inTurn(queue, row.getFairnessKey(), row.getCapability(), row.getPriority());
    return tasks.cursor(prefix.build(), prefix.number(row.getFirstOrder()).build());
  }

  /** A task with a key has become ready. A new key joins the end of the rotation. */
  void added(Task task) {
    ready = ready == null ? readyRange() : ready;
    StoredTurn row = turns.get(TurnKeys.id(task));
    if (row == null) {
      put(
          lastTurn(task)
              .setFirstOrder(task.getOrder())
              .setAtLimit(isAtLimit(task.getFairnessKey())));
    } else if (task.getOrder() < row.getFirstOrder()) {
      put(row.toBuilder().setFirstOrder(task.getOrder()));
    }
  }

  /** A task with a key is no longer ready. Its key keeps its turn if it has another task. */
  void removed(Task task) {
    StoredTurn row = turns.get(TurnKeys.id(task));
    if (row == null || row.getFirstOrder() != task.getOrder()) {
      return;
    }
    byte[] next = tasksOf(row).firstKey();
    if (next != null) {
      put(row.toBuilder().setFirstOrder(IndexKey.numberFromEnd(next, 0)));
      return;
    }
    turns.remove(TurnKeys.id(row));
    refresh(row.getCapability());
    if (ready != null && ready.isEmpty()) {
      ready = null;
      removeAll(TurnKeys.byKey(queue, "", false).build());
    }
  }

  /** Sends the task's key, or the tasks without one, to the end of the rotation. */
  void endTurn(Task task) {
    StoredTurn row = turns.get(TurnKeys.id(task));
    if (row != null) {
      put(row.toBuilder().setTurn(nextTurn.getAsLong()));
    } else if (task.getFairnessKey().isEmpty()) {
      put(lastTurn(task));
    }
  }

  /** No task without a key asks for this capability any more. */
  void removeWithoutKey(String capability) {
    removeAll(TurnKeys.byKey(queue, "", false).text(capability).build());
  }

  /**
   * Counts a task that starts (1) or stops (-1) running. Returns the capabilities of the tasks that
   * this frees.
   */
  public List<String> countRunning(String key, int change) {
    if (key.isEmpty() || change == 0) {
      return List.of();
    }
    int count = running.merge(key, change, Integer::sum);
    running.remove(key, 0);
    boolean atLimit = count >= runningMax;
    return atLimit == (count - change >= runningMax) ? List.of() : setAtLimit(key, atLimit);
  }

  /** Only keys with running tasks can be at a limit, so no other row is read. */
  public void setRunningMax(int max) {
    if (max != runningMax) {
      runningMax = max;
      running.forEach((key, count) -> setAtLimit(key, count >= max));
    }
  }

  public boolean isAtLimit(String key) {
    return running.getOrDefault(key, 0) >= runningMax;
  }

  private List<String> setAtLimit(String key, boolean atLimit) {
    List<String> capabilities = new ArrayList<>();
    IndexRange<StoredTurn> outdated = turns.range(TurnKeys.byKey(queue, key, !atLimit).build());
    for (StoredTurn row = outdated.first(); row != null; row = outdated.first()) {
      put(row.toBuilder().setAtLimit(atLimit));
      capabilities.add(row.getCapability());
    }
    return atLimit ? List.of() : capabilities;
  }

  private StoredTurn.Builder lastTurn(Task task) {
    return StoredTurn.newBuilder()
        .setQueue(queue)
        .setFairnessKey(task.getFairnessKey())
        .setCapability(VersionedCapability.of(task))
        .setPriority(task.getPriority())
        .setTurn(nextTurn.getAsLong());
  }

  private void put(StoredTurn.Builder changed) {
    StoredTurn row = changed.build();
    turns.put(TurnKeys.id(row), row);
    if (!row.getFairnessKey().isEmpty()) {
      refresh(row.getCapability());
    }
  }

  private void removeAll(byte[] prefix) {
    IndexRange<StoredTurn> rows = turns.range(prefix);
    while (!rows.isEmpty()) {
      turns.remove(rows.firstId());
    }
  }

  private void refresh(String capability) {
    IndexRange<StoredTurn> range =
        open.computeIfAbsent(capability, name -> turns.cursor(TurnKeys.next(queue, name).build()));
    if (range.isEmpty()) {
      open.remove(capability);
    }
  }
}
