package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.time.Timer;

/** The end of one task's grant. */
public final class TaskTimer extends Timer {
  private final Fleet fleet;
  private final String taskId;

  TaskTimer(Fleet fleet, String taskId) {
    this.fleet = fleet;
    this.taskId = taskId;
  }

  public Fleet fleet() {
    return fleet;
  }

  public String taskId() {
    return taskId;
  }
}
