package io.caxton.server.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.Part;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Pages through a scan of on-disk tables. It reads one frozen state until that is released, and
 * then continues after its last key in the newest state.
 */
final class StreamListing<T extends MessageLite> implements Listing<T> {
  /** How many of its most recent pages a client can request again. */
  private static final int PAGES_KEPT = 1_000;

  private static final int KEY_OVERHEAD_BYTES = 100;

  private record Open<T extends MessageLite>(State state, ScanCursor<T> cursor) {}

  private final Scan<T> scan;
  private final Supplier<State> newest;
  private final LongSupplier turnover;
  private final int total;
  // The key before each page, by its number. Guarded by this.
  private final SequencedMap<Integer, ByteString> starts = new LinkedHashMap<>();
  private int pages;
  // Soft, so that an estimate that is too low cannot exhaust the heap.
  private volatile SoftReference<Open<T>> open;
  private volatile long turnoverBytes;
  private volatile long cursorBytes;
  private final AtomicLong keyBytes = new AtomicLong();

  StreamListing(Scan<T> scan, State state, Supplier<State> newest, LongSupplier turnover) {
    this.scan = scan;
    this.newest = newest;
    this.turnover = turnover;
    turnoverBytes = turnover.getAsLong();
    total = scan.total(state);
    open = new SoftReference<>(new Open<>(state, new ScanCursor<>(scan, state, Keyed.START)));
    remember(Keyed.START);
  }

  @Override
  public synchronized Part<T> read(int from, int count) {
    ByteString key = starts.get(from);
    if (key == null) {
      throw PinnedLists.expired();
    }
    try {
      return readAfter(key, count);
    } catch (UncheckedIOException closed) {
      // Compaction may have deleted a file of the old state. Any other failure happens again.
      return readAfter(key, count);
    }
  }

  private Part<T> readAfter(ByteString key, int count) {
    Open<T> kept = open.get();
    // A cursor that fails must not be used again.
    release();
    if (kept == null) {
      turnoverBytes = turnover.getAsLong();
    }
    State state = kept == null ? newest.get() : kept.state();
    ScanCursor<T> cursor =
        kept != null && kept.cursor().key().equals(key)
            ? kept.cursor()
            : new ScanCursor<>(scan, state, key);
    List<T> items = cursor.read(count);
    cursorBytes = cursor.heapBytes();
    open = new SoftReference<>(new Open<>(state, cursor));
    return new Part<>(
        items,
        cursor.hasMore() ? OptionalInt.of(remember(cursor.key())) : OptionalInt.empty(),
        state.position());
  }

  /** Returns the number of the page that starts after this key. */
  private int remember(ByteString key) {
    for (Map.Entry<Integer, ByteString> start : starts.entrySet()) {
      if (start.getValue().equals(key)) {
        return start.getKey();
      }
    }
    starts.put(pages, key);
    keyBytes.addAndGet(KEY_OVERHEAD_BYTES + key.size());
    if (starts.size() > PAGES_KEPT) {
      keyBytes.addAndGet(-KEY_OVERHEAD_BYTES - starts.pollFirstEntry().getValue().size());
    }
    return pages++;
  }

  @Override
  public int size() {
    return total;
  }

  @Override
  public long heapBytes() {
    return keyBytes.get() + (open.refersTo(null) ? 0 : cursorBytes);
  }

  @Override
  public long turnoverBytes() {
    return turnoverBytes;
  }

  @Override
  public void release() {
    open.clear();
  }

  @Override
  public void outdated() {
    release();
  }
}
