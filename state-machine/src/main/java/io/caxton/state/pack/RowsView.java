package io.caxton.state.pack;

import java.util.function.Predicate;
import java.util.function.Supplier;

/** Packed rows as they were at a moment, numbered from 0 on; immutable, any thread. */
public interface RowsView {
  /**
   * The row of this key that is there, or -1.
   *
   * @param hash {@link KeyFilter#hash} of the key
   */
  int find(String key, long hash);

  /** The next row from this one on that is there, or -1. */
  int nextLive(int from);

  RowBytes at(int row);

  /**
   * Gives all that are there, in no order.
   *
   * @param groups of which groups, where they are kept by group
   */
  default void forEach(Predicate<PackGroup> groups, Visitor rows) {
    for (int row = nextLive(0); row >= 0; row = nextLive(row + 1)) {
      rows.row(row, at(row));
    }
  }

  /**
   * The same; the rest of a group is left out once {@code enough} says so after one of its rows.
   */
  default void forEach(Predicate<PackGroup> groups, Visitor rows, Predicate<PackGroup> enough) {
    forEach(groups, rows);
  }

  /** What all of them add to the digest of a state. */
  default long digest(RowDigest digest) {
    long[] sum = {0};
    forEach(group -> true, (number, row) -> sum[0] += digest.of(row));
    return sum[0];
  }

  /** Takes rows with their numbers. */
  @FunctionalInterface
  interface Visitor {
    void row(int number, RowBytes row);
  }

  /**
   * A row that was just looked at, for who may need it some time; it is read again if it can be.
   */
  default Supplier<RowBytes> later(int number, RowBytes row) {
    return () -> row;
  }

  /** The numbers they have are below this. */
  int rows();

  /** How many are there. */
  int live();

  /** Which ones are not. */
  RowMarks.Frozen gone();
}
