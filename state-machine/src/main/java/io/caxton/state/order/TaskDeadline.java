package io.caxton.state.order;

import io.caxton.v1.Task;
import java.util.List;

/** The timers that a waiting task can have. Each kind is an index of the task table. */
public enum TaskDeadline {
  /** The wall-clock time at which it becomes a dead letter. */
  WALL_DEADLINE('W'),
  /** The tick by which it must have started or ended. */
  EXPIRY('E'),
  /** The tick at which a compensation is held. */
  HOLD('H'),
  /** The tick at which it becomes ready. */
  DELAY('D'),
  /** The wall-clock time at which it becomes ready. */
  DUE_TIME('T');

  /** In the order in which a sweep handles them, which is replicated behaviour. */
  public static final List<TaskDeadline> ALL = List.of(values());

  private final char tag;

  TaskDeadline(char tag) {
    this.tag = tag;
  }

  /** The kinds that a waiting task may have. Most tasks have none. */
  public static List<TaskDeadline> possibleFor(Task task) {
    long times =
        task.getDeadlineWallMillis()
            | task.getEndByTick()
            | task.getStartByTick()
            | task.getHoldAtTick()
            | task.getNotBeforeTick();
    return times == 0 || task.hasPause() ? List.of() : ALL;
  }

  public char tag() {
    return tag;
  }

  public boolean isWallClock() {
    return this == WALL_DEADLINE || this == DUE_TIME;
  }

  /** When this timer of a waiting task is due, or 0 if the task has none. */
  public long of(Task task) {
    return switch (this) {
      case WALL_DEADLINE -> TaskPhase.isCompensating(task) ? 0 : task.getDeadlineWallMillis();
      case EXPIRY -> expiryTick(task);
      case HOLD -> TaskPhase.isCompensating(task) ? task.getHoldAtTick() : 0;
      case DELAY -> TaskPhase.awaitsDueTime(task) ? 0 : task.getNotBeforeTick();
      case DUE_TIME -> TaskPhase.awaitsDueTime(task) ? task.getDueWallMillis() : 0;
    };
  }

  private static long expiryTick(Task task) {
    long end = task.getEndByTick();
    long start = task.getAttempt() == 0 ? task.getStartByTick() : 0;
    return start == 0 || (end != 0 && end < start) ? end : start;
  }
}
