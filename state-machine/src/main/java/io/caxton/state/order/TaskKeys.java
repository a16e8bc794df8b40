package io.caxton.state.order;

import io.caxton.state.index.WaitKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.v1.Charge;
import io.caxton.v1.LateResults;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The secondary indexes of the task table. */
public final class TaskKeys {
  public static final int PRIORITIES = 10;

  /** Ready tasks without a capability, key or parked results: queue, priority, order. */
  public static final char PLAIN = 'r';

  /** Ready tasks with a fairness key: queue, order. */
  public static final char FAIR = 'a';

  /** The same tasks again: queue, fairness key, capability, priority, order. */
  private static final char IN_TURN = 't';

  /** All other ready tasks: queue, capability, priority, order. */
  public static final char SPECIAL = 's';

  /** Tasks that would be ready but for their ordering key: queue, order. */
  public static final char BLOCKED = 'b';

  /** Tasks that wait for a time or are suspended: queue, order. */
  public static final char DELAYED = 'w';

  /** Pending compensations: queue, order. */
  public static final char UNDOING = 'u';

  /** Running tasks: queue, order. */
  public static final char GRANTED = 'g';

  /** Dead letters: queue, order. */
  public static final char DEAD = 'd';

  /** All other finished tasks: queue, order. */
  public static final char FINISHED = 'f';

  /** Waiting tasks, once for each budget that they need: budget, amount, order, charge. */
  public static final char CHARGED = 'c';

  private static final String WAITS_FOR_BUDGET = "budget ";

  /** Unfinished tasks: queue, ordering key, running first, submission. */
  private static final char LANE = 'k';

  private TaskKeys() {}

  /** The keys of a task that does not lead its ordering key, or has none. */
  public static List<byte[]> of(Task task) {
    return of(task, false);
  }

  /**
   * @param leadsLane whether no task with its ordering key is running or was submitted earlier
   */
  public static List<byte[]> of(Task task, boolean leadsLane) {
    if (TaskPhase.isFinished(task)) {
      return List.of(byOrder(TaskPhase.isDeadLetter(task) ? DEAD : FINISHED, task));
    }
    boolean hasLane = !task.getOrderingKey().isEmpty();
    if (TaskPhase.isGranted(task)) {
      return hasLane
          ? List.of(byOrder(GRANTED, task), inLane(task))
          : List.of(byOrder(GRANTED, task));
    }
    if (TaskPhase.isHeld(task)) {
      return List.of(byOrder(UNDOING, task));
    }

    List<byte[]> keys = new ArrayList<>(4);
    if (TaskPhase.isDelayed(task)) {
      keys.add(byOrder(DELAYED, task));
    } else if (hasLane && !leadsLane) {
      keys.add(byOrder(BLOCKED, task));
    } else if (task.getFairnessKey().isEmpty()) {
      keys.add(ready(task));
    } else {
      keys.add(byOrder(FAIR, task));
      keys.add(
          inTurn(
                  task.getQueue(),
                  task.getFairnessKey(),
                  VersionedCapability.of(task),
                  task.getPriority())
              .number(task.getOrder())
              .build());
    }
    if (hasLane) {
      keys.add(inLane(task));
    }
    if (TaskPhase.isCompensating(task)) {
      keys.add(byOrder(UNDOING, task));
    }
    for (TaskDeadline deadline : TaskDeadline.possibleFor(task)) {
      long at = deadline.of(task);
      if (at != 0) {
        keys.add(IndexKey.timer(deadline.tag(), at, task.getOrder()));
      }
    }
    addCharges(task, keys);
    return keys;
  }

  private static void addCharges(Task task, List<byte[]> keys) {
    for (int i = 0; i < task.getChargesCount(); i++) {
      Charge charge = task.getCharges(i);
      if (charge.getCapsOnly()) {
        continue;
      }
      keys.add(
          charged(charge.getKey() + ' ' + charge.getUnit(), charge.getAmount())
              .number(task.getOrder())
              .small(i)
              .build());
    }
    if (task.getAttempt() > 0
        && task.getWaitsFor().startsWith(WAITS_FOR_BUDGET)
        && !task.getWaitsFor().startsWith(WaitKeys.CAP, WAITS_FOR_BUDGET.length())) {
      // The amount that a suspended run needs is not in its task, so it sorts last.
      keys.add(
          charged(task.getWaitsFor().substring(WAITS_FOR_BUDGET.length()), -1)
              .number(task.getOrder())
              .build());
    }
  }

  public static IndexKey charged(String budgetId, long amount) {
    return IndexKey.of(CHARGED).partition().text(budgetId).number(amount);
  }

  static boolean isPlain(Task task) {
    return task.getOrderingKey().isEmpty()
        && VersionedCapability.of(task).isEmpty()
        && task.getLateResults() != LateResults.LATE_RESULTS_PARK;
  }

  public static IndexKey inQueue(char tag, String queue) {
    return IndexKey.of(tag).text(queue).partition();
  }

  public static IndexKey plain(String queue, int priority) {
    return inQueue(PLAIN, queue).small(PRIORITIES - 1 - priority);
  }

  static IndexKey special(String queue, String capability) {
    return inQueue(SPECIAL, queue).text(capability);
  }

  static IndexKey inTurn(String queue, String fairnessKey, String capability, int priority) {
    return IndexKey.of(IN_TURN)
        .text(queue)
        .text(fairnessKey)
        .partition()
        .text(capability)
        .small(priority);
  }

  /** The prefix of all tasks with this task's queue and ordering key. */
  public static IndexKey lane(Task task) {
    return IndexKey.of(LANE).text(task.getQueue()).text(task.getOrderingKey()).partition();
  }

  /**
   * One command may submit for several sagas or groups, each counting from 0, so ids break ties.
   */
  static byte[] inLane(Task task) {
    return lane(task)
        .small(TaskPhase.isGranted(task) ? 0 : 1)
        .number(task.getSubmittedPosition())
        .number(task.getSubmittedIndex())
        .text(task.getId())
        .build();
  }

  private static byte[] byOrder(char tag, Task task) {
    return inQueue(tag, task.getQueue()).number(task.getOrder()).build();
  }

  private static byte[] ready(Task task) {
    IndexKey key =
        isPlain(task)
            ? inQueue(PLAIN, task.getQueue())
            : special(task.getQueue(), VersionedCapability.of(task));
    return ranked(key, task.getPriority(), task.getOrder());
  }

  static byte[] ranked(IndexKey prefix, int priority, long order) {
    return prefix.small(PRIORITIES - 1 - priority).number(order).build();
  }

  static int priorityOf(byte[] ranked) {
    return PRIORITIES - 1 - ranked[ranked.length - 1 - Long.BYTES];
  }

  /** Compares the priority and order that end the keys of two ready tasks. */
  static boolean isGrantedBefore(byte[] key, byte[] other) {
    int rankBytes = 1 + Long.BYTES;
    return Arrays.compareUnsigned(
            key, key.length - rankBytes, key.length, other, other.length - rankBytes, other.length)
        < 0;
  }
}
