package io.caxton.state.order;

import io.caxton.state.pack.RowBytes;
import io.caxton.state.table.DiskTable;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.IndexRange;
import io.caxton.v1.Task;
import java.util.function.BooleanSupplier;

/** The finished tasks and dead letters that one queue retains, and which of them expires next. */
public final class EndedTasks {
  /** Tasks of one kind, in the order in which they ended. */
  private static final class Retained {
    final IndexRange<Task> range;
    int size;
    // Of the oldest task; the order is 0 until it has been read.
    long order;
    long tick;
    boolean compensated;

    Retained(IndexRange<Task> range) {
      this.range = range;
    }

    Retained oldest() {
      if (order == 0) {
        RowBytes row = range.firstBytes();
        TaskGlance glance = new TaskGlance().at(row.array(), row.from(), row.length());
        order = glance.order();
        tick = glance.finishedTick();
        compensated = glance.isCompensated();
      }
      return this;
    }

    void count(long taskOrder, int change) {
      size += change;
      order = taskOrder <= order ? 0 : order;
    }

    long expiresAt(int sizeMax, long millis) {
      return size > sizeMax ? 0 : oldest().tick + millis;
    }
  }

  private final DiskTable<Task> tasks;
  private final String queue;
  private final Retained finished;
  private final Retained dead;
  private final BooleanSupplier keepsFailedWork;

  /**
   * @param stored how many tasks of both kinds the table already has
   */
  public EndedTasks(
      DiskTable<Task> tasks, String queue, long stored, BooleanSupplier keepsFailedWork) {
    this.keepsFailedWork = keepsFailedWork;
    this.tasks = tasks;
    this.queue = queue;
    finished = new Retained(tasks.range(TaskKeys.inQueue(TaskKeys.FINISHED, queue).build()));
    dead = new Retained(tasks.range(deadKey().build()));
    // Old snapshots count dead letters among the other finished tasks.
    dead.size = stored == 0 ? 0 : (int) tasks.freeze().count(deadKey().build());
    finished.size = (int) stored - dead.size;
  }

  private IndexKey deadKey() {
    return TaskKeys.inQueue(TaskKeys.DEAD, queue);
  }

  /** The table has gained (1) or lost (-1) this task. */
  public void count(Task task, int change) {
    (TaskPhase.isDeadLetter(task) ? dead : finished).count(task.getOrder(), change);
  }

  public int finished() {
    return finished.size;
  }

  public int dead() {
    return dead.size;
  }

  public boolean isEmpty() {
    return finished.size == 0 && dead.size == 0;
  }

  public int deadMax(QueuePolicy policy) {
    return policy.deadTasksMax(keepsFailedWork.getAsBoolean());
  }

  public boolean hasTooMany(QueuePolicy policy) {
    return finished.size > policy.retentionTasks() || dead.size > deadMax(policy);
  }

  public boolean hasDead(long order) {
    return !tasks.range(deadKey().number(order).build()).isEmpty();
  }

  /** Those that died after the one of this order, the oldest death first. */
  public Iterable<Task> deadAfter(long order) {
    byte[] prefix = deadKey().build();
    byte[] from = IndexKey.after(deadKey().number(Math.max(0, order)).build());
    return () -> tasks.freeze().scan(prefix, from, IndexKey.after(prefix), false).iterator();
  }

  /** Whether a dead letter is forgotten next; there must be something. */
  public boolean isDeadNext(QueuePolicy policy) {
    if (dead.size == 0 || finished.size == 0) {
      return finished.size == 0;
    }
    long finishedAt = finishedForgottenAt(policy);
    long deadAt = deadForgottenAt(policy);
    return deadAt < finishedAt
        || (deadAt == finishedAt && dead.oldest().order < finished.oldest().order);
  }

  /** The order of the one that is forgotten next. */
  public long nextOrder(QueuePolicy policy) {
    return (isDeadNext(policy) ? dead : finished).oldest().order;
  }

  /** The tick from which it is forgotten; 0 if there are too many of its kind. */
  public long nextForgottenAt(QueuePolicy policy) {
    return isDeadNext(policy) ? deadForgottenAt(policy) : finishedForgottenAt(policy);
  }

  private long finishedForgottenAt(QueuePolicy policy) {
    return finished.expiresAt(policy.retentionTasks(), policy.retentionMillis());
  }

  private long deadForgottenAt(QueuePolicy policy) {
    return dead.expiresAt(deadMax(policy), policy.deadRetentionMillis());
  }

  /** Whether a saga or compensation handled the failure of the oldest finished task. */
  public boolean isFirstFinishedCompensated() {
    return finished.oldest().compensated;
  }

  /** There must be one. */
  public Task firstDead() {
    return dead.range.first();
  }

  /** Removes the oldest finished task from the table without parsing it. */
  public RowBytes removeFirstFinished() {
    finished.count(0, -1);
    return finished.range.removeFirst();
  }
}
