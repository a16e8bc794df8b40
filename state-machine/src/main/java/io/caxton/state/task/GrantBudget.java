package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.replica.WorkLimit;
import io.caxton.v1.Label;
import io.caxton.v1.Task;

/**
 * How much the grants of one answer may carry. They go out with payloads and labels, so a thousand
 * of them could be a gigabyte, which no client takes. At least one is given: so an answer has at
 * most this much and one more payload.
 */
public final class GrantBudget {
  /** With a payload of at most 1 MiB on top, well below the 4 MiB that gRPC takes by default. */
  static final int BYTES_MAX = 1 << 20;

  // Id, fence, attempt, lease and queue, roughly.
  private static final int GRANT_BYTES = 64;

  private final WorkLimit work;
  private long left = BYTES_MAX;

  public GrantBudget(WorkLimit work) {
    this.work = work;
  }

  boolean isSpent() {
    return left <= 0 || work.isRecordFull() || work.isExhausted();
  }

  /** Returns the task with its payload, as the agent gets it. */
  Task spend(Fleet fleet, Task stored) {
    Task task = work.read(TaskContent.PAYLOAD.attach(fleet, stored));
    left -= GRANT_BYTES + task.getPayload().size() + task.getProgressBytes().size();
    for (Label label : task.getLabelsList()) {
      left -= label.getSerializedSize();
    }
    return task;
  }
}
