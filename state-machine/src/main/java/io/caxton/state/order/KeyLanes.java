package io.caxton.state.order;

import io.caxton.state.table.DiskTable;
import io.caxton.v1.Task;
import java.util.Arrays;
import java.util.Locale;

/**
 * Writes the tasks of one queue that have an ordering key. The unfinished tasks of a key form a
 * lane, and only its leader is indexed as ready. An idle or waiting lane needs no heap.
 */
public final class KeyLanes {
  private final DiskTable<Task> tasks;
  private final ReadyTasks ready;
  private long blocked;

  public KeyLanes(DiskTable<Task> tasks, ReadyTasks ready, long blocked) {
    this.tasks = tasks;
    this.ready = ready;
    this.blocked = blocked;
  }

  public long blockedTasks() {
    return blocked;
  }

  /**
   * Replaces a row. Returns the task of its lane that became ready, or null.
   *
   * @param before null for a new task
   * @param after null to remove the task
   */
  public Task write(Task before, Task after) {
    Task changed = after != null ? after : before;
    tasks.remove(changed.getId());
    Task other =
        isInLane(before) || isInLane(after) ? tasks.first(TaskKeys.lane(changed).build()) : null;
    boolean led = leads(before, other);
    boolean leads = leads(after, other);

    Task opened = after == null ? null : put(after, leads);
    if (other != null && led != leads && TaskPhase.isReady(other)) {
      Task promoted = put(other, !leads);
      uncount(other, !led);
      opened = leads ? opened : promoted;
    }
    if (before != null) {
      uncount(before, led);
    }
    return opened;
  }

  /** Base and delta files store no index keys, so their tasks are all loaded as blocked. */
  public void rebuild(Task loaded) {
    if (tasks.first(TaskKeys.lane(loaded).build()).getId().equals(loaded.getId())) {
      put(loaded, true);
    }
  }

  private static boolean isInLane(Task task) {
    return task != null && !TaskPhase.isFinished(task);
  }

  private static boolean leads(Task task, Task firstOther) {
    if (!isInLane(task) || firstOther == null) {
      return isInLane(task);
    }
    requireOneRunning(task, firstOther);
    return Arrays.compareUnsigned(TaskKeys.inLane(task), TaskKeys.inLane(firstOther)) < 0;
  }

  private static void requireOneRunning(Task task, Task other) {
    if (TaskPhase.isGranted(task) && TaskPhase.isGranted(other)) {
      throw new IllegalStateException(
          String.format(
              Locale.ROOT, "tasks %s and %s of one key run", other.getId(), task.getId()));
    }
  }

  /** Returns the task if it can be granted now. */
  private Task put(Task task, boolean leads) {
    if (leads) {
      tasks.put(task.getId(), task, TaskKeys.of(task, true));
    } else {
      tasks.putEncoded(task.getId(), task.toByteArray(), TaskKeys.of(task));
    }
    if (!TaskPhase.isReady(task)) {
      return null;
    }
    if (!leads) {
      blocked++;
      return null;
    }
    ready.added(task);
    return task;
  }

  private void uncount(Task task, boolean led) {
    if (!TaskPhase.isReady(task)) {
      return;
    }
    if (led) {
      ready.removed(task);
    } else {
      blocked--;
    }
  }

  public boolean isBlocked(Task task) {
    return !task.getOrderingKey().isEmpty()
        && !tasks.first(TaskKeys.lane(task).build()).getId().equals(task.getId());
  }
}
