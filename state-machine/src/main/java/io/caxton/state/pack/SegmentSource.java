package io.caxton.state.pack;

import java.io.IOException;
import java.util.Iterator;

/** Immutable rows, in memory or in a file, that a flush or a compaction copies to a new section. */
public interface SegmentSource {
  /** An index key and the number of its row in the new section. */
  record Entry(byte[] key, int row) {}

  /** Receives the rows. */
  interface Sink {
    void add(RowBytes row) throws IOException, InterruptedException;
  }

  int live();

  /** At least the size of the rows. */
  long liveBytes();

  /** Copies the rows, numbered from {@code firstRow}, and returns their sorted index entries. */
  Iterator<Entry> copyTo(Sink sink, int firstRow) throws IOException, InterruptedException;
}
