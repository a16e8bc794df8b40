package io.caxton.state.pack;

import io.caxton.state.hash.Hash64;
import java.util.Arrays;
import java.util.OptionalLong;

/** The index entries of one section, sorted by their unsigned key bytes. Safe for any thread. */
public interface SortedIndex {
  int size();

  byte[] key(int position);

  int row(int position);

  /** False only if no key starts with the prefix. */
  default boolean mayHave(byte[] prefix) {
    return mayHave(filterHash(prefix));
  }

  /** The same with the prefix's {@link #filterHash}, for callers that ask many indexes. */
  default boolean mayHave(OptionalLong filterHash) {
    return true;
  }

  /** Empty if the filters do not cover this prefix. */
  static OptionalLong filterHash(byte[] prefix) {
    int end = BlockIndex.partitionEnd(prefix);
    return end < 0 ? OptionalLong.empty() : OptionalLong.of(Hash64.of(prefix, 0, end, 0));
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
