package io.caxton.state.index;

import io.caxton.state.body.BodyStore;
import io.caxton.state.body.StreamIndex;
import io.caxton.state.table.IndexKey;

/** Indexes rows by the body stream that they own. A stream is live while a row has its key. */
public final class StreamKeys {
  private static final char TAG = 'B';

  private StreamKeys() {}

  /** The key of a stream that retains {@code count} bodies of about {@code bytes} in total. */
  public static byte[] of(long streamId, long firstSeq, long count, long bytes) {
    return all().number(streamId).number(firstSeq).number(storedBytes(count, bytes)).build();
  }

  public static long storedBytes(long count, long bytes) {
    return bytes + count * BodyStore.ENTRY_BYTES;
  }

  public static IndexKey all() {
    return IndexKey.of(TAG).partition();
  }

  public static StreamIndex.Entry parse(byte[] key) {
    return new StreamIndex.Entry(
        IndexKey.numberFromEnd(key, 2),
        IndexKey.numberFromEnd(key, 1),
        IndexKey.numberFromEnd(key, 0));
  }
}
