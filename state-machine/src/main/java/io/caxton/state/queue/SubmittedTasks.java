package io.caxton.state.queue;

import io.caxton.v1.Task;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The tasks of a scan in the order of their submission. Most lists are looked at no further than
 * their first page, and there may be more of them than a heap has room for: so a stretch of them is
 * kept and sorted at a time, and each is found by a scan of its own. Thread-safe.
 */
final class SubmittedTasks extends AbstractList<Task> {
  /** As many as the largest page has. */
  static final int FIRST_MAX = 1_000;

  /** Of every stretch behind the first. */
  private static final int NEXT_MAX = 64 * FIRST_MAX;

  private final int size;

  // All guarded by this.
  // Only where a list goes on behind the first stretch: it holds on to the whole state.
  private final Optional<Supplier<TaskScan>> scans;
  private List<ListedTask> stretch;
  private int number;
  // The last task of each stretch that was passed.
  private final List<ListedTask> ends = new ArrayList<>();

  /**
   * @param scans a new one each time, all over the same tasks
   */
  SubmittedTasks(Supplier<TaskScan> scans) {
    FirstTasks first = new FirstTasks(null, FIRST_MAX);
    this.size = (int) Math.min(Integer.MAX_VALUE, scans.get().countInto(first));
    this.stretch = first.sorted();
    this.scans = size > FIRST_MAX ? Optional.of(scans) : Optional.empty();
  }

  private static List<ListedTask> after(Supplier<TaskScan> scans, ListedTask known, int max) {
    FirstTasks first = new FirstTasks(known, max);
    scans.get().into(first);
    return first.sorted();
  }

  @Override
  public synchronized Task get(int index) {
    if (index < 0 || index >= size) {
      throw new IndexOutOfBoundsException(index);
    }
    int wanted = index < FIRST_MAX ? 0 : (index - FIRST_MAX) / NEXT_MAX + 1;
    if (wanted != number) {
      stretch = stretch(wanted);
      number = wanted;
    }
    return stretch.get(wanted == 0 ? index : (index - FIRST_MAX) % NEXT_MAX).task();
  }

  private List<ListedTask> stretch(int wanted) {
    if (wanted == 0) {
      return after(scans.orElseThrow(), null, FIRST_MAX);
    }
    while (ends.size() < wanted) {
      int before = ends.size();
      ends.add((before == number ? stretch : stretch(before)).getLast());
    }
    return after(scans.orElseThrow(), ends.get(wanted - 1), NEXT_MAX);
  }

  @Override
  public int size() {
    return size;
  }
}
