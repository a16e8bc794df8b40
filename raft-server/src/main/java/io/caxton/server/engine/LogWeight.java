package io.caxton.server.engine;

import io.caxton.v1.Command;
import io.caxton.v1.Record;

/** How much a record counts towards the next snapshot. */
final class LogWeight {
  /** A smaller task counts as so many: to replay it and to look through it costs no less. */
  private static final long TASK_BYTES_MIN = 256;

  private LogWeight() {}

  static long bytes(Record record) {
    long tasks = 0;
    for (Command command : record.getCommandsList()) {
      tasks += command.getSubmitTasks().getTasksCount();
    }
    return Math.max(record.getSerializedSize(), tasks * TASK_BYTES_MIN);
  }
}
