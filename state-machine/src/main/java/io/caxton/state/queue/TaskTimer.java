package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.time.Timer;
import io.caxton.v1.Task;

/** The end of one task's grant, with the fields that a renewal needs without reading the task. */
public final class TaskTimer extends Timer {
  private final Fleet fleet;
  private final String taskId;

  final long order;
  final long fence;
  final long epoch;
  // Not the serialized size, which an extension changes.
  final int payloadBytes;

  TaskTimer(Fleet fleet, Task task) {
    this.fleet = fleet;
    taskId = task.getId();
    order = task.getOrder();
    fence = task.getFence();
    epoch = task.getAgentEpoch();
    payloadBytes = task.getPayload().size() + task.getCompensation().getPayload().size();
  }

  public Fleet fleet() {
    return fleet;
  }

  public String taskId() {
    return taskId;
  }
}
