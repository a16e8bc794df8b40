package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

/** Verifies that the tasks of one queue are granted in the order in which they were committed. */
final class GrantOrder {
  private final long[] batchPositions;
  private final long[] lastRanks;

  /**
   * @param batchPositions the position of each submitted batch; concurrent batches can commit in
   *     any order
   * @param lanes the number of sequences that are ordered independently of each other
   */
  GrantOrder(long[] batchPositions, int lanes) {
    this.batchPositions = batchPositions;
    lastRanks = new long[lanes];
  }

  void granted(int number, int lane) {
    long rank =
        batchPositions[number / CapacityCaller.BATCH_MAX] * CapacityCaller.BATCH_MAX
            + number % CapacityCaller.BATCH_MAX;
    verify(
        rank > lastRanks[lane],
        "task %d was granted after a task that was submitted later",
        number);
    lastRanks[lane] = rank;
  }
}
