package io.caxton.server.read;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Page;
import io.caxton.v1.ReadInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.RandomAccess;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Lists that are read page by page, each pinned to one position of the state: 30 s after its last
 * page, or when too many or too long ones came after it, a list is forgotten. Thread-safe.
 */
public final class PinnedLists {
  static final long KEPT_NANOS = 30_000_000_000L;
  static final int LISTS_MAX = 256;

  /** Of all lists together: each item costs some memory of its own, also where it is a row. */
  static final int ITEMS_MAX = 1_000_000;

  static final int PAGE_SIZE_DEFAULT = 100;

  /**
   * One page: as many items as were asked for, fewer if one answer does not take them. The token is
   * empty after the last. {@code total} is {@link Listing#size}.
   */
  public record Slice<T>(List<T> items, ReadInfo info, String nextToken, int total) {}

  private record Pinned(Message query, Listing<?> items, ReadInfo info, long usedNanos) {}

  private final LongSupplier nanoTime;
  // The one that was used last comes last.
  private final SequencedMap<String, Pinned> lists = new LinkedHashMap<>();

  public PinnedLists(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * The first page of a fresh list.
   *
   * @param items as they are to be sent
   * @param query what was asked: a token of its list is good for nothing else
   */
  public <T extends MessageLite> Slice<T> first(
      Message query, List<T> items, ReadInfo info, Page page) {
    return first(query, new Listing.OfList<>(items), info, page);
  }

  public <T extends MessageLite> Slice<T> first(
      Message query, Listing<T> items, ReadInfo info, Page page) {
    int size = size(page);
    String id = UUID.randomUUID().toString();
    return slice(id, new Pinned(query, items, info, nanoTime.getAsLong()), 0, size);
  }

  /** A later page, by the token of the one before. */
  public <T extends MessageLite> Slice<T> next(Message query, Page page) {
    int dot = page.getToken().lastIndexOf('.');
    int from = offset(page.getToken(), dot);
    String id = page.getToken().substring(0, Math.max(dot, 0));
    Pinned pinned;
    synchronized (this) {
      forgetOld();
      pinned = lists.get(id);
    }
    if (pinned == null || from < 0 || !pinned.items().reaches(from)) {
      throw expired();
    }
    if (!pinned.query().equals(query)) {
      throw RefusedException.invalid(
          "page.token",
          '"'
              + page.getToken()
              + "\" belongs to a listing with a different fleet, filter or resource type; "
              + "start again from the first page");
    }
    Pinned used = new Pinned(query, pinned.items(), pinned.info(), nanoTime.getAsLong());
    return slice(id, used, from, size(page));
  }

  static RefusedException expired() {
    return RefusedException.of(
        ErrorReason.PAGE_EXPIRED,
        "page.token: this node no longer holds the listing for this token; start "
            + "again from the first page");
  }

  public static boolean isFirst(Page page) {
    return page.getToken().isEmpty();
  }

  @SuppressWarnings("unchecked")
  private <T extends MessageLite> Slice<T> slice(String id, Pinned pinned, int from, int size) {
    Listing<T> items = (Listing<T>) pinned.items();
    Listing.Part<T> page = items.read(from, size);
    int to = from + page.items().size();
    synchronized (this) {
      lists.remove(id);
      if (page.more()) {
        lists.put(id, pinned);
        forgetOld();
      }
    }
    String token = page.more() ? id + "." + to : "";
    return new Slice<>(page.items(), pinned.info(), token, items.size());
  }

  /** To be called now and then: a list holds on to the state that it is of. */
  public synchronized void forgetOld() {
    long now = nanoTime.getAsLong();
    lists.values().removeIf(pinned -> now - pinned.usedNanos() > KEPT_NANOS);
    long items = lists.values().stream().mapToLong(PinnedLists::weight).sum();
    // The newest stays, however long it is: else nobody could read it.
    while (lists.size() > LISTS_MAX || (items > ITEMS_MAX && lists.size() > 1)) {
      items -= weight(lists.pollFirstEntry().getValue());
    }
  }

  /** A list that reads its items on demand holds few of them, but it does retain its state. */
  private static int weight(Pinned pinned) {
    int items = pinned.items().size();
    return pinned.items() instanceof Listing.OfList<?> list && list.items() instanceof RandomAccess
        ? items
        : Math.min(items, ITEMS_MAX / 4);
  }

  private static int size(Page page) {
    return page.getSize() == 0 ? PAGE_SIZE_DEFAULT : page.getSize();
  }

  private static int offset(String token, int dot) {
    try {
      return Integer.parseInt(token.substring(dot + 1));
    } catch (NumberFormatException e) {
      return -1;
    }
  }
}
