package io.caxton.server.ratis.disk;

/**
 * The first bytes of what may be a log entry. Where it ends stands there twice, so damage of either
 * length shows.
 *
 * @param headEnd where the body begins
 * @param bodyTag protobuf's, of the field that is the body
 * @param length of the entry without its own length and checksum
 * @param end where the checksum begins, by {@code length}
 * @param bodyEnd the same by the length of the body
 */
public record EntryHead(
    int start, int headEnd, long index, long bodyTag, long length, long end, long bodyEnd) {
  /**
   * The largest log entry, the largest AppendEntries and what the reader of old logs accepts are
   * one setting. It must never be lowered: logs written before would be unreadable.
   */
  public static final int ENTRY_BYTES_MAX = 4 << 20;

  static final int TERM_TAG = 1 << 3;
  static final int INDEX_TAG = 2 << 3;
  private static final int RECORD_TAG = 3 << 3 | 2;
  private static final int CONFIGURATION_TAG = 4 << 3 | 2;

  /** Ratis would read an entry of this length. */
  boolean hasLength() {
    return length > 0 && length <= ENTRY_BYTES_MAX;
  }

  boolean agrees() {
    return hasLength() && end == bodyEnd;
  }

  /** Not a change of the membership or a mark of Ratis's own. */
  public boolean isRecord() {
    return bodyTag == RECORD_TAG;
  }

  public boolean isConfiguration() {
    return bodyTag == CONFIGURATION_TAG;
  }
}
