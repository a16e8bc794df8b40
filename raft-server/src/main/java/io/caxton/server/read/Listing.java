package io.caxton.server.read;

import com.google.protobuf.MessageLite;
import java.util.List;
import java.util.OptionalInt;

/** The items of a paged read. Thread-safe, and only {@link #read} may block. */
interface Listing<T extends MessageLite> {
  /**
   * The items of one page, where the next page starts, and the position at which they were read.
   */
  record Part<T>(List<T> items, OptionalInt next, long position) {}

  /**
   * At most {@code count} items, and no more than fit in one response. Throws PAGE_EXPIRED if no
   * page starts there.
   */
  Part<T> read(int from, int count);

  /** The number of items, or 0 if they are not counted. */
  int size();

  /** An estimate of the heap that this listing does not share with a recent state. */
  long heapBytes();

  /** The {@code Views.turnoverBytes} of the state from which it reads. */
  long turnoverBytes();

  /** Stops retaining its state, if it can continue without it. */
  void release();

  /** Reports that the live state may no longer share any memory with this listing. */
  void outdated();
}
