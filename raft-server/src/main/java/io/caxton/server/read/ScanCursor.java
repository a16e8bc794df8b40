package io.caxton.server.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Cuts a scan into pages. */
final class ScanCursor<T extends MessageLite> {
  /** A scan of tasks sorts several times as many as it has returned, up to a limit. */
  private static final long BYTES_PER_ITEM_READ = 800;

  private static final long SORTED_BYTES_MIN = 100 << 10;
  private static final long SORTED_BYTES_MAX = 6 << 20;

  private final Iterator<Keyed<T>> rest;
  // Null at the end.
  private Keyed<T> next;
  private ByteString key;
  private long itemsRead;

  ScanCursor(Scan<T> scan, State state, ByteString after) {
    key = after;
    rest = scan.after(state, after).iterator();
    advance();
  }

  /** At most {@code count} items, and no more than fit in one response. */
  List<T> read(int count) {
    AnswerBudget budget = new AnswerBudget();
    List<T> page = new ArrayList<>();
    while (page.size() < count && hasMore() && budget.takes(next.item())) {
      page.add(next.item());
      key = next.key();
      advance();
    }
    itemsRead += page.size();
    return page;
  }

  private void advance() {
    next = rest.hasNext() ? rest.next() : null;
  }

  boolean hasMore() {
    return next != null;
  }

  /** The key of the last item that was read. */
  ByteString key() {
    return key;
  }

  /** An estimate that excludes the state. */
  long heapBytes() {
    return Math.clamp(itemsRead * BYTES_PER_ITEM_READ, SORTED_BYTES_MIN, SORTED_BYTES_MAX)
        + (hasMore() ? AnswerBudget.bytesOf(next.item()) : 0);
  }
}
