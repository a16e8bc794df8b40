package io.caxton.state.queue;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Of the tasks of a scan the first ones in a list's order, after one that is known. */
final class FirstTasks {
  final boolean newestFirst;
  private final Comparator<ListedTask> order;
  private final PriorityQueue<ListedTask> first;
  // Null: from the beginning on.
  private final ListedTask after;
  private final int max;

  FirstTasks(ListedTask after, int max, boolean newestFirst) {
    this.after = after;
    this.max = max;
    this.newestFirst = newestFirst;
    order = newestFirst ? ListedTask.BY_SUBMISSION.reversed() : ListedTask.BY_SUBMISSION;
    first = new PriorityQueue<>(order.reversed());
  }

  /** False if none that is listed at this position or later is among them. */
  boolean mayTake(long submittedPosition) {
    return first.size() < max
        || place(submittedPosition) <= place(first.element().submittedPosition());
  }

  /** False if no task in this range of positions is among them. */
  boolean mayTake(long min, long top) {
    return mayTake(newestFirst ? top : min) && !hasPassed(newestFirst ? min : top);
  }

  boolean hasPassed(long submittedPosition) {
    return after != null && place(submittedPosition) < place(after.submittedPosition());
  }

  /** Ranges of positions that begin earlier in the list have lower values. */
  long start(long min, long top) {
    return place(newestFirst ? top : min);
  }

  private long place(long position) {
    return newestFirst ? -position : position;
  }

  void add(ListedTask task) {
    if (after != null && order.compare(task, after) <= 0) {
      return;
    }
    if (first.size() == max) {
      if (order.compare(task, first.element()) >= 0) {
        return;
      }
      first.remove();
    }
    first.add(task);
  }

  List<ListedTask> sorted() {
    return first.stream().sorted(order).toList();
  }
}
