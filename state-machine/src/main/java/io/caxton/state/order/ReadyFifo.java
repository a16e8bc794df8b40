package io.caxton.state.order;

import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.PackGroup;
import io.caxton.v1.Task;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;

/**
 * The ready tasks of one queue and priority, by rising order.
 *
 * <p>Holds the stored messages themselves, or the places of packed rows: 16 to 20 bytes a task. One
 * that leaves from the middle (cancelled, deadline) leaves a mark that keeps the order searchable.
 * What lies on disk is beside that.
 */
final class ReadyFifo {
  private static final long MESSAGE = -1;
  private static final long MARK = -2;

  private final LongFunction<Task> packed;
  private long[] orders = new long[16];
  // Of a packed row, or MESSAGE or MARK.
  private long[] places = new long[16];
  private Task[] messages = new Task[16];
  private int head;
  private int size;
  private int marks;
  private final StoredOrder stored = new StoredOrder();
  // Which one was first when somebody asked for its age, and the answer.
  private long askedOrder = -1;
  private long askedSubmittedWallMillis;

  /**
   * @param packed reads a packed row
   */
  ReadyFifo(LongFunction<Task> packed) {
    this.packed = packed;
  }

  /** At the end, or, if it was amended, where it stood. */
  void add(Task task) {
    add(task.getOrder(), MESSAGE, task);
  }

  /** The same for a packed row. */
  void add(long order, long place) {
    add(order, place, null);
  }

  private void add(long order, long place, Task message) {
    if (size == orders.length) {
      resize(size * 2);
    }
    int slot = slot(size > 0 && orders[slot(size - 1)] >= order ? makeGap(order) : size);
    size++;
    orders[slot] = order;
    places[slot] = place;
    messages[slot] = message;
  }

  /** Moves all of a higher order back by one; gives the index that is free then. */
  private int makeGap(long order) {
    if (find(order) >= 0) {
      throw new IllegalStateException("order is there twice: " + order);
    }
    compact();
    int index = size;
    for (; index > 0 && orders[slot(index - 1)] > order; index--) {
      orders[slot(index)] = orders[slot(index - 1)];
      places[slot(index)] = places[slot(index - 1)];
      messages[slot(index)] = messages[slot(index - 1)];
    }
    return index;
  }

  boolean isEmpty() {
    return size == 0 && stored.isEmpty();
  }

  private boolean isStoredFirst() {
    return !stored.isEmpty() && (size == 0 || stored.firstOrder() < orders[head]);
  }

  /** The first task; it must not be empty. */
  Task first() {
    if (isStoredFirst()) {
      return packed.apply(stored.firstPlace());
    }
    return places[head] == MESSAGE ? messages[head] : packed.apply(places[head]);
  }

  /** Of {@link #first}; it is not read for it. */
  long firstOrder() {
    return isStoredFirst() ? stored.firstOrder() : orders[head];
  }

  /** When {@link #first} was submitted. Its row is read once: it may lie on disk. */
  long firstSubmittedWallMillis() {
    if (askedOrder != firstOrder()) {
      askedSubmittedWallMillis = first().getSubmittedWallMillis();
      askedOrder = firstOrder();
    }
    return askedSubmittedWallMillis;
  }

  int tasks() {
    return size - marks + stored.size();
  }

  void remove(Task task) {
    if (size > 0 && orders[head] == task.getOrder()) {
      dropHead();
      while (size > 0 && places[head] == MARK) {
        marks--;
        dropHead();
      }
      if (orders.length > 1_024 && size < orders.length / 8) {
        resize(orders.length / 2);
      }
      return;
    }
    int index = find(task.getOrder());
    if (index < 0) {
      stored.remove(task.getOrder());
      return;
    }
    int slot = slot(index);
    places[slot] = MARK;
    messages[slot] = null;
    marks++;
    if (marks > 1_024 && marks > size / 2) {
      compact();
    }
  }

  /** The packed row of this order is somewhere else now. */
  void moved(long order, long place) {
    int index = find(order);
    if (index < 0) {
      throw new IllegalStateException("no ready task of order " + order);
    }
    places[slot(index)] = place;
  }

  /**
   * The rows of these segments are in this one now.
   *
   * @param group what it has of this queue and priority, or null
   */
  void stored(IntPredicate segments, DiskSegment in, PackGroup group) {
    int left = marks;
    for (int i = 0; i < size; i++) {
      int slot = slot(i);
      if (places[slot] >= 0 && segments.test((int) (places[slot] >>> 32))) {
        places[slot] = MARK;
        marks++;
      }
    }
    int moved = marks - left + stored.drop(segments);
    if (marks > left) {
      compact();
    }
    if (moved > 0) {
      stored.add(in, group, moved);
    }
  }

  /** As a load does it. */
  void add(DiskSegment segment, PackGroup group, int live) {
    stored.add(segment, group, live);
  }

  /** Its index, or -1. */
  private int find(long order) {
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long here = orders[slot(middle)];
      if (here < order) {
        low = middle + 1;
      } else if (here > order) {
        high = middle - 1;
      } else if (places[slot(middle)] == MARK) {
        break;
      } else {
        return middle;
      }
    }
    return -1;
  }

  private int slot(int index) {
    return (head + index) & (orders.length - 1);
  }

  private void dropHead() {
    messages[head] = null;
    head = (head + 1) & (orders.length - 1);
    size--;
  }

  private void compact() {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      int from = slot(i);
      if (places[from] != MARK) {
        int to = slot(kept++);
        orders[to] = orders[from];
        places[to] = places[from];
        messages[to] = messages[from];
      }
    }
    for (int i = kept; i < size; i++) {
      messages[slot(i)] = null;
    }
    size = kept;
    marks = 0;
    int length = orders.length;
    while (length > 1_024 && size < length / 8) {
      length /= 2;
    }
    if (length < orders.length) {
      resize(length);
    }
  }

  private void resize(int length) {
    long[] newOrders = new long[length];
    long[] newPlaces = new long[length];
    Task[] newMessages = new Task[length];
    int first = Math.min(size, orders.length - head);
    System.arraycopy(orders, head, newOrders, 0, first);
    System.arraycopy(orders, 0, newOrders, first, size - first);
    System.arraycopy(places, head, newPlaces, 0, first);
    System.arraycopy(places, 0, newPlaces, first, size - first);
    System.arraycopy(messages, head, newMessages, 0, first);
    System.arraycopy(messages, 0, newMessages, first, size - first);
    orders = newOrders;
    places = newPlaces;
    messages = newMessages;
    head = 0;
  }

  /** An empty one that will take so many more. */
  void expect(int tasks) {
    int length = Integer.highestOneBit(Math.max(16, tasks) * 2 - 1);
    if (size == 0 && length > orders.length) {
      orders = Arrays.copyOf(orders, length);
      places = Arrays.copyOf(places, length);
      messages = Arrays.copyOf(messages, length);
    }
  }
}
