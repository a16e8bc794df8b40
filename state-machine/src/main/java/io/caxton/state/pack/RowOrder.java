package io.caxton.state.pack;

/** Tells where a packed row stands among others. One thread; good until the next look. */
public interface RowOrder {
  void look(RowBytes row);

  /** The queue it is in. */
  String queue();

  /** Rows of one queue and kind have an order of their own. */
  int kind(boolean legacy);

  /** Whether releases without secondary indexes can find this row in a pack. */
  boolean fitsLegacy();

  /** What precedes the order in the index key of each row of a group that such a release wrote. */
  byte[] legacyKeyPrefix(PackGroup group);

  /** Of its kind no other has the same. */
  long order();

  /** When it ended, if it did. */
  long tick();

  long submittedPosition();

  long submittedWallMillis();

  /** Below 32. */
  int stateNumber();

  /** 0 if it has not ended, and Long.MAX_VALUE if the time is unknown. */
  long finishedWallMillis();

  /** The hashes by which a search finds the row. */
  long[] terms();
}
