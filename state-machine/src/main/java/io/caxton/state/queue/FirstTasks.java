package io.caxton.state.queue;

import io.caxton.state.pack.PackGroup;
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

  /** False if none of the group is among them. */
  boolean mayTake(PackGroup group) {
    long min = group.submittedPositionMin();
    long top = group.submittedPositionMax();
    return mayTake(newestFirst ? top : min) && !hasPassed(newestFirst ? min : top);
  }

  boolean hasPassed(long submittedPosition) {
    return after != null && place(submittedPosition) < place(after.submittedPosition());
  }

  /** Groups that begin earlier in the list have lower values. */
  long start(PackGroup group) {
    return Math.min(place(group.submittedPositionMin()), place(group.submittedPositionMax()));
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
