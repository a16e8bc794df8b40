package io.caxton.server.read;

import com.google.protobuf.MessageLite;
import io.caxton.v1.Part;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.OptionalInt;

/** A list of rows that the state keeps on the heap. It retains those rows, but not the state. */
final class CopiedListing<T extends MessageLite> implements Listing<T> {
  static final int ITEM_BYTES = 64;

  // Soft, so that an estimate that is too low cannot exhaust the heap.
  private final SoftReference<List<T>> items;
  private final int size;
  private final long contentBytes;
  private final long position;
  private final long turnoverBytes;
  private volatile boolean outdated;

  CopiedListing(List<T> items, long position, long turnoverBytes) {
    this.items = new SoftReference<>(items);
    this.position = position;
    this.turnoverBytes = turnoverBytes;
    size = items.size();
    contentBytes = items.stream().mapToLong(MessageLite::getSerializedSize).sum();
  }

  @Override
  public Part<T> read(int from, int count) {
    List<T> all = items.get();
    if (all == null || from > size) {
      throw PinnedLists.expired();
    }
    List<T> page = AnswerBudget.fitting(all.subList(from, Math.min(size, from + count)));
    int to = from + page.size();
    return new Part<>(page, to < size ? OptionalInt.of(to) : OptionalInt.empty(), position);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public long heapBytes() {
    return (long) size * ITEM_BYTES + (outdated ? contentBytes : 0);
  }

  @Override
  public long turnoverBytes() {
    return turnoverBytes;
  }

  @Override
  public void release() {}

  @Override
  public void outdated() {
    outdated = true;
  }
}
