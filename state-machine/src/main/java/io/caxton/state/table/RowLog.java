package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import io.caxton.state.hash.Hash64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A fixed number of row versions in the order of writing, with a hash index of their ids. One
 * thread appends. Readers share the arrays and ignore what was appended or removed after their view
 * began.
 */
final class RowLog<V extends MessageLite> {
  /** The rows at one moment. */
  record View<V extends MessageLite>(RowLog<V> log, int count, int removals) {
    MemoryRow<V> get(String id) {
      return log.get(id, count, removals);
    }

    /** Null if this version had been removed. */
    MemoryRow<V> at(int version) {
      return log.isLive(version, removals) ? log.rows[version] : null;
    }

    Stream<MemoryRow<V>> stream() {
      return IntStream.range(0, count)
          .filter(i -> log.isLive(i, removals))
          .mapToObj(i -> log.rows[i]);
    }
  }

  /** Slots in one CPU cache line. */
  private static final int LINE_SLOTS = 8;

  /** What readers have derived from each {@link MemoryBlock}. The writer never touches it. */
  final AtomicReferenceArray<Map<Class<?>, MemoryBlock.Summary>> summaries;

  private final MemoryRow<V>[] rows;
  private final int[] hashes;
  // The earlier version with the same id, or -1.
  private final int[] previous;
  // The number of the removal that ended a version, or 0.
  private final int[] removedBy;
  // The id's hash in the upper half, and its newest version plus one in the lower half.
  private final AtomicLongArray slots;
  private int count;
  private int removals;

  @SuppressWarnings({"unchecked", "rawtypes"})
  RowLog(int expectedRows) {
    int capacity = Integer.highestOneBit(Math.max(1, 3 * expectedRows));
    rows = new MemoryRow[capacity];
    summaries = new AtomicReferenceArray<>(Math.ceilDiv(capacity, MemoryBlock.ROWS));
    hashes = new int[capacity];
    previous = new int[capacity];
    removedBy = new int[capacity];
    slots = new AtomicLongArray(2 * capacity);
  }

  int live() {
    return count - removals;
  }

  boolean isFull() {
    return count == rows.length;
  }

  View<V> freeze() {
    return new View<>(this, count, removals);
  }

  MemoryRow<V> get(String id) {
    return get(id, count, removals);
  }

  private MemoryRow<V> get(String id, int visibleRows, int visibleRemovals) {
    int version = version(slot(id, hash(id)));
    // The writer may have just given a free slot to another id; none of its versions is visible.
    while (version >= visibleRows) {
      version = previous[version];
    }
    return version >= 0 && isLive(version, visibleRemovals) ? rows[version] : null;
  }

  void add(String id, MemoryRow<V> row) {
    int hash = hash(id);
    int slot = slot(id, hash);
    if (version(slot) >= 0 && removedBy[version(slot)] == 0) {
      throw new IllegalStateException("two rows have the id " + id);
    }
    append(row, hash, slot);
  }

  void remove(MemoryRow<V> row) {
    removedBy[row.numberInLog] = ++removals;
  }

  /** A new log with only the live rows, and room for more. */
  RowLog<V> compacted() {
    RowLog<V> copy = new RowLog<>(live() + 1);
    for (int i = 0; i < count; i++) {
      if (removedBy[i] == 0) {
        copy.append(rows[i], hashes[i], copy.slot(null, hashes[i]));
      }
    }
    return copy;
  }

  private void append(MemoryRow<V> row, int hash, int slot) {
    row.numberInLog = count;
    rows[count] = row;
    hashes[count] = hash;
    previous[count] = version(slot);
    slots.setRelease(slot, (long) hash << Integer.SIZE | ++count);
  }

  /** The slot of this id, or the free slot where it belongs. A null id is known to be new. */
  private int slot(String id, int hash) {
    int mask = slots.length() - 1;
    for (int slot = hash & mask; ; slot = (slot + LINE_SLOTS + 1) & mask) {
      long entry = slots.getAcquire(slot);
      if (entry == 0
          || ((int) (entry >>> Integer.SIZE) == hash && rows[(int) entry - 1].id().equals(id))) {
        return slot;
      }
    }
  }

  private int version(int slot) {
    return (int) slots.getAcquire(slot) - 1;
  }

  private boolean isLive(int version, int visibleRemovals) {
    int removal = removedBy[version];
    return removal == 0 || removal > visibleRemovals;
  }

  /** Consecutive ids share a cache line. Probing steps over the line to avoid their clusters. */
  private static int hash(String id) {
    int code = id.hashCode();
    return (int) Hash64.mix(code & -LINE_SLOTS) ^ (code & (LINE_SLOTS - 1));
  }
}
