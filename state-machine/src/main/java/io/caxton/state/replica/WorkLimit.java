package io.caxton.state.replica;

import io.caxton.state.limit.FeatureLevel;

/**
 * Limits the stored rows that one command processes. A changed row is on the heap until the next
 * snapshot, so a thousand large rows could exhaust the heap of every replica.
 */
public final class WorkLimit {
  // Both numbers affect replicated results.
  private static final long BYTES_MAX = 16 << 20;
  private static final int ROW_OVERHEAD_BYTES = 1 << 10;

  private final Progress progress;
  private long position;
  private long bytes;

  WorkLimit(Progress progress) {
    this.progress = progress;
  }

  /** Counts a row of this serialized size. Calls must not depend on where the row is stored. */
  public void count(int rowBytes) {
    bytes = used() + ROW_OVERHEAD_BYTES + rowBytes;
    position = progress.position();
  }

  /** Whether work that a later command can continue should stop. */
  public boolean isReached() {
    return used() >= BYTES_MAX && progress.featureLevel() >= FeatureLevel.TABLES;
  }

  private long used() {
    return position == progress.position() ? bytes : 0;
  }
}
