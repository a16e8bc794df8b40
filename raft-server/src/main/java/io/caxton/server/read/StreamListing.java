package io.caxton.server.read;

import com.google.protobuf.MessageLite;
import io.caxton.v1.Part;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Pages through a scan of an on-disk table, keeping only the scan's position in memory. */
public final class StreamListing<T extends MessageLite> implements Listing<T> {
  // Soft, because it retains the memtables of all tables, and most listings never need it again.
  private final SoftReference<Supplier<Stream<T>>> scan;
  // Null if the last read failed.
  private Iterator<T> rest;
  // The item at the position, or null at the end.
  private T next;
  private int position;
  private int furthest;

  /**
   * @param scan returns the same items each time; called again when a client repeats a page
   */
  public StreamListing(Supplier<Stream<T>> scan) {
    this.scan = new SoftReference<>(scan);
    rest = scan.get().iterator();
    advance(rest);
  }

  @Override
  public synchronized Part<T> read(int from, int count) {
    Iterator<T> items = rest;
    rest = null;
    if (items == null || from != position) {
      Supplier<Stream<T>> again = scan.get();
      if (again == null) {
        throw PinnedLists.expired();
      }
      items = again.get().skip(from).iterator();
      advance(items);
    }
    AnswerBudget budget = new AnswerBudget();
    List<T> page = new ArrayList<>();
    while (page.size() < count && next != null && budget.takes(next)) {
      page.add(next);
      advance(items);
    }
    rest = items;
    position = from + page.size();
    furthest = Math.max(furthest, position);
    return new Part<>(page, next != null);
  }

  private void advance(Iterator<T> items) {
    next = items.hasNext() ? items.next() : null;
  }

  @Override
  public synchronized boolean reaches(int offset) {
    return offset <= furthest;
  }

  @Override
  public int size() {
    return 0;
  }
}
