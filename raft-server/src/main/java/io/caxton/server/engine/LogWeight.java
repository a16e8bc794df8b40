package io.caxton.server.engine;

import io.caxton.v1.Command;
import io.caxton.v1.Record;

/** How much a record counts towards the next snapshot. */
final class LogWeight {
  /** A smaller task counts as so many: to replay it and to look through it costs no less. */
  private static final long TASK_BYTES_MIN = 256;

  /** The same for a record, in a node that has just started. */
  private static final long RECORD_BYTES_MIN = 4_096;

  /** But a bound that was set low is not reached with fewer records than these for their number. */
  private static final long RECORDS_MIN = 16_384;

  private LogWeight() {}

  static long bytes(Record record, long logBytesMax) {
    long tasks = 0;
    for (Command command : record.getCommandsList()) {
      tasks += command.getSubmitTasks().getTasksCount();
    }
    long least = Math.min(RECORD_BYTES_MIN, logBytesMax / RECORDS_MIN);
    return Math.max(Math.max(least, record.getSerializedSize()), tasks * TASK_BYTES_MIN);
  }
}
