package io.caxton.state.order;

import io.caxton.state.table.MemoryBlock;
import io.caxton.v1.Task;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/** The {@link TaskTerms} of a block of tasks in memory. Immutable. */
final class BlockTerms {
  // Sorted. Each has 24 bits of a term, and a row in the low bits.
  private final int[] entries;

  BlockTerms(MemoryBlock<Task> block) {
    IntStream.Builder unsorted = IntStream.builder();
    TaskOrder order = new TaskOrder();
    for (int row : block.liveRows().toArray()) {
      for (long term : terms(block, row, order)) {
        unsorted.add(prefix(term) | row);
      }
    }
    entries = unsorted.build().sorted().toArray();
  }

  private static long[] terms(MemoryBlock<Task> block, int row, TaskOrder order) {
    if (block.isParsed(row)) {
      return TaskTerms.of(block.value(row));
    }
    order.look(block.bytes(row));
    return order.terms();
  }

  BitSet withAny(long[] terms) {
    BitSet rows = new BitSet();
    for (long term : terms) {
      int prefix = prefix(term);
      int found = Arrays.binarySearch(entries, prefix);
      for (int i = found < 0 ? ~found : found;
          i < entries.length && prefix(entries[i]) == prefix;
          i++) {
        rows.set(entries[i] - prefix);
      }
    }
    return rows;
  }

  private static int prefix(long term) {
    return (int) term & -MemoryBlock.ROWS;
  }
}
