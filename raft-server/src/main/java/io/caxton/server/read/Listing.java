package io.caxton.server.read;

import com.google.protobuf.MessageLite;
import java.util.List;

/** The items of a paged read. Thread-safe. */
public interface Listing<T extends MessageLite> {
  /** The items of one page, and whether others follow. */
  record Part<T>(List<T> items, boolean more) {}

  /** At most {@code count} items, and no more than fit in one response. */
  Part<T> read(int from, int count);

  /** Whether a page can start at this offset. */
  boolean reaches(int offset);

  /** The number of items, or 0 if they are read on demand. */
  int size();

  /** Items that are already in a list. */
  record OfList<T extends MessageLite>(List<T> items) implements Listing<T> {
    @Override
    public Part<T> read(int from, int count) {
      List<T> page =
          AnswerBudget.fitting(items.subList(from, Math.min(items.size(), from + count)));
      return new Part<>(page, from + page.size() < items.size());
    }

    @Override
    public boolean reaches(int offset) {
      return offset <= items.size();
    }

    @Override
    public int size() {
      return items.size();
    }
  }
}
