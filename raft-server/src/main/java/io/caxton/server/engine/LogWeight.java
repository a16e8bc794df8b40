package io.caxton.server.engine;

import io.caxton.v1.Command;
import io.caxton.v1.Record;

/** How much a record counts towards the next snapshot. */
final class LogWeight {
  /** A smaller task counts as so many: to replay it and to look through it costs no less. */
  private static final long TASK_BYTES_MIN = 256;

  /** A smaller record counts as so many: a node that has just started replays it no faster. */
  private static final long RECORD_BYTES_MIN = 4_096;

  /** Under a low bound a record counts less, so that it holds at least so many empty ones. */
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
