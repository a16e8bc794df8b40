package io.caxton.state.queue;

import io.caxton.state.pack.RowBytes;
import io.caxton.v1.Task;
import java.util.Comparator;
import java.util.function.Supplier;

/**
 * One task of a list, which is kept for its later pages: a message that the state holds anyway, or
 * the row, of which a message is made only when its page is asked for.
 */
record ListedTask(
    long submittedPosition, int submittedIndex, long order, Task message, Supplier<RowBytes> row) {
  static final Comparator<ListedTask> BY_SUBMISSION =
      Comparator.comparingLong(ListedTask::submittedPosition)
          .thenComparingInt(ListedTask::submittedIndex)
          .thenComparingLong(ListedTask::order);

  static ListedTask of(Task task) {
    return new ListedTask(
        task.getSubmittedPosition(), task.getSubmittedIndex(), task.getOrder(), task, null);
  }

  Task task() {
    return row == null ? message : row.get().parse(Task.parser());
  }
}
