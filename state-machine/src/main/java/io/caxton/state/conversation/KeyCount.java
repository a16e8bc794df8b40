package io.caxton.state.conversation;

import io.caxton.state.table.DiskTable;

/** The number of index keys with one prefix: counted on first use, then maintained by its owner. */
final class KeyCount {
  private final DiskTable<?> table;
  private final byte[] prefix;
  private int count = -1;

  KeyCount(DiskTable<?> table, byte[] prefix) {
    this.table = table;
    this.prefix = prefix;
  }

  static int of(DiskTable<?> table, byte[] prefix) {
    return table.first(prefix) == null ? 0 : (int) table.freeze().count(prefix);
  }

  int get() {
    if (count < 0) {
      count = of(table, prefix);
    }
    return count;
  }

  /** Must be called before the table changes, because this may be the first use. */
  void add(int change) {
    count = get() + change;
    if (count < 0) {
      throw new IllegalStateException("an index has fewer than zero keys");
    }
  }
}
