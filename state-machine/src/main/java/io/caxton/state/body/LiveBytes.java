package io.caxton.state.body;

/** Estimates the disk space that live bodies need, for planning merges. It affects no result. */
final class LiveBytes {
  /** The stream index is read again once this share of its bytes may have been released. */
  private static final double RELEASED_SHARE_MAX = 0.25;

  /**
   * The apply thread's counters at one moment.
   *
   * @param tracked the size of the streams that are tracked on the heap
   * @param appended to indexed streams since the start
   * @param released from indexed streams since the start
   */
  record Counters(long tracked, long appended, long released) {}

  // Null until the index is first read.
  private Counters measuredAt;
  private long measured;
  private long latest;
  private long estimateAtFullMerge;
  private long missedAtFullMerge;

  /** May read the whole index, so the apply thread must not call it. */
  synchronized long estimate(Counters now, StreamIndex index) {
    if (measuredAt == null
        || now.released() - measuredAt.released() > measured * RELEASED_SHARE_MAX) {
      measured = index.between(0, Long.MAX_VALUE).mapToLong(StreamIndex.Entry::bytes).sum();
      measuredAt = now;
    }
    latest = now.tracked() + measured + now.appended() - measuredAt.appended();
    return latest
        + (long) (missedAtFullMerge * Math.min(1, (latest + 1.0) / (estimateAtFullMerge + 1)));
  }

  /** Corrects an estimate that was too low, which would otherwise repeat the merge forever. */
  synchronized void mergedAll(long fileBytes) {
    estimateAtFullMerge = latest;
    missedAtFullMerge = measuredAt == null ? 0 : Math.max(0, fileBytes - latest);
  }
}
