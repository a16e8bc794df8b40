package io.caxton.state.pack;

import java.util.Arrays;

/** The index entries of one section, sorted by their unsigned key bytes. Safe for any thread. */
public interface SortedIndex {
  int size();

  byte[] key(int position);

  int row(int position);

  /** False only if no key starts with the prefix. */
  default boolean mayHave(byte[] prefix) {
    return true;
  }

  /** The position of the first key at or after this one, or {@link #size}. */
  default int ceiling(byte[] key) {
    return ceiling(key, 0, size());
  }

  default int ceiling(byte[] key, int from, int to) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(key(middle), key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
