package io.caxton.state.order;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.StoredTurn;
import io.caxton.v1.Task;
import java.util.List;

/** The ids and secondary indexes of the table of {@link FairTurns}. */
public final class TurnKeys {
  /** Keys below their limit: queue, capability, priority, turn. */
  static final char NEXT = 'n';

  /** All rows: queue, fairness key, whether it is at its limit, capability, priority. */
  private static final char BY_KEY = 'k';

  private TurnKeys() {}

  public static List<byte[]> of(StoredTurn row) {
    byte[] byKey =
        byKey(row.getQueue(), row.getFairnessKey(), row.getAtLimit())
            .text(row.getCapability())
            .small(row.getPriority())
            .build();
    if (row.getAtLimit() || row.getFairnessKey().isEmpty()) {
      return List.of(byKey);
    }
    return List.of(
        byKey,
        TaskKeys.ranked(
            next(row.getQueue(), row.getCapability()), row.getPriority(), row.getTurn()));
  }

  public static String id(Task task) {
    return id(
        task.getQueue(), task.getFairnessKey(), VersionedCapability.of(task), task.getPriority());
  }

  static String id(StoredTurn row) {
    return id(row.getQueue(), row.getFairnessKey(), row.getCapability(), row.getPriority());
  }

  static String id(String queue, String key, String capability, int priority) {
    return queue + ' ' + key + ' ' + priority + ' ' + capability;
  }

  static IndexKey next(String queue, String capability) {
    return TaskKeys.inQueue(NEXT, queue).text(capability);
  }

  static IndexKey byKey(String queue, String key, boolean atLimit) {
    return IndexKey.of(BY_KEY).text(queue).text(key).partition().small(atLimit ? 1 : 0);
  }
}
