package io.caxton.state.queue;

import com.google.protobuf.MessageLite;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.replica.WorkLimit;
import io.caxton.state.time.Timer;
import io.caxton.v1.Task;
import java.util.List;

/** The end of one task's grant, with the fields that a renewal needs without reading the task. */
public final class TaskTimer extends Timer {
  private final Fleet fleet;
  private final String taskId;

  final long order;
  final long fence;
  final long epoch;
  // Not the serialized size, which an extension changes.
  final int payloadBytes;

  /** The other bytes that the end of the grant may rewrite. They do not change while it lasts. */
  final int otherBytes;

  TaskTimer(Fleet fleet, Task task) {
    this.fleet = fleet;
    taskId = task.getId();
    order = task.getOrder();
    fence = task.getFence();
    epoch = task.getAgentEpoch();
    payloadBytes =
        TaskContent.PAYLOAD.bytes(fleet, task) + TaskContent.COMPENSATION.bytes(fleet, task);
    otherBytes =
        WorkLimit.ROW_OVERHEAD_BYTES
            + bytes(task.getLabelsList())
            + bytes(task.getFailuresList())
            + bytes(task.getParkedList())
            + sagaBytes(fleet, task.getSagaId());
  }

  private static int bytes(List<? extends MessageLite> parts) {
    return parts.isEmpty() ? 0 : parts.stream().mapToInt(MessageLite::getSerializedSize).sum();
  }

  private static int sagaBytes(Fleet fleet, String sagaId) {
    return sagaId.isEmpty()
        ? 0
        : fleet.sagas().get(sagaId).getStepsList().stream()
            .mapToInt(
                step ->
                    step.getTask().getSerializedSize() + step.getCompensation().getSerializedSize())
            .sum();
  }

  public Fleet fleet() {
    return fleet;
  }

  public String taskId() {
    return taskId;
  }
}
