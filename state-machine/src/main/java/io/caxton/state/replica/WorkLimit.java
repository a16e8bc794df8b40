package io.caxton.state.replica;

import com.google.protobuf.MessageLite;
import io.caxton.state.limit.FeatureLevel;

/**
 * Limits the stored rows that one command and one log record process, so that neither can fill the
 * heap or delay other writes. What exceeds the limit is continued by a later command: the rest of a
 * batch by the leader, timers by the next sweep, and consequences through the {@link Backlog}.
 *
 * <p>The limits and every count affect replicated results. A count must not depend on where a row
 * is stored or on what a replica has cached.
 */
public final class WorkLimit {
  private static final long COMMAND_BYTES_MAX = 16 << 20;
  private static final long RECORD_BYTES_MAX = 64 << 20;

  /** What a batch of lease extensions may process in a record that is full. */
  private static final long LIGHT_BYTES_MAX = 512 << 10;

  public static final int ROW_OVERHEAD_BYTES = 1 << 10;

  private final Progress progress;
  private long commandBytesMax = COMMAND_BYTES_MAX;
  private long earlierCommandsBytes;
  private long bytes;
  private int stoppedAt;

  WorkLimit(Progress progress) {
    this.progress = progress;
  }

  /** For tests, whose small commands then reach the limit. */
  public void lowerTo(long bytesMax) {
    commandBytesMax = bytesMax;
  }

  public void beginRecord() {
    earlierCommandsBytes = 0;
    bytes = 0;
  }

  public void beginCommand() {
    earlierCommandsBytes += bytes;
    bytes = 0;
    stoppedAt = 0;
  }

  /** Counts a changed row of this serialized size, at every feature level. */
  public void count(int rowBytes) {
    bytes += ROW_OVERHEAD_BYTES + rowBytes;
  }

  /** Counts bytes that were read or written, from {@link FeatureLevel#SAFEGUARDS} on. */
  public void add(long processedBytes) {
    bytes += progress.hasSafeguards() ? processedBytes : 0;
  }

  /** Adds a row that was read, and returns it. It may be null. */
  public <V extends MessageLite> V read(V row) {
    add(row == null ? 0 : row.getSerializedSize());
    return row;
  }

  /** For the loops that have stopped at the limit since {@link FeatureLevel#TABLES}. */
  public boolean isReached() {
    return bytes >= commandBytesMax && progress.featureLevel() >= FeatureLevel.TABLES;
  }

  /** Whether work that a later command can continue must stop. */
  public boolean isExhausted() {
    return bytes >= commandBytesMax && progress.hasSafeguards();
  }

  /** Whether the earlier commands of this record have left no work for the running one. */
  public boolean isRecordFull() {
    return earlierCommandsBytes >= RECORD_BYTES_MAX && progress.hasSafeguards();
  }

  /** Whether a batch may process the item with this index. If not, its handler must stop. */
  public boolean admits(int index) {
    stoppedAt = (isExhausted() || (isRecordFull() && bytes > LIGHT_BYTES_MAX)) ? index : 0;
    return stoppedAt == 0;
  }

  /** The index of the item that was not admitted, or 0 if all were. */
  public int stoppedAt() {
    return stoppedAt;
  }
}
