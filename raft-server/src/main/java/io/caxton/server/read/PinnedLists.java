package io.caxton.server.read;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.state.view.State;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Page;
import io.caxton.v1.ReadInfo;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The listings of this node, each kept for 30 s after its last page. It limits the heap that they
 * retain, first by releasing frozen states and only then by expiring listings. Thread-safe.
 */
public final class PinnedLists {
  static final long KEPT_NANOS = 30_000_000_000L;
  static final int LISTS_MAX = 4_096;

  /** The limit for the listings themselves, and again for the old rows that their states retain. */
  private static final double HEAP_SHARE = 0.1;

  public static final int PAGE_SIZE_DEFAULT = 100;

  /**
   * One page: as many items as were asked for, fewer if one answer does not take them. The token is
   * empty after the last. {@code total} is {@link Listing#size}.
   */
  public record Slice<T>(List<T> items, ReadInfo info, String nextToken, int total) {}

  private record Pinned(Message query, Listing<?> items, ReadInfo info, long usedNanos) {}

  private final LongSupplier nanoTime;
  private final Supplier<State> newest;
  private final LongSupplier turnover;
  private final long bytesMax;
  // The one that was used last comes last.
  private final SequencedMap<String, Pinned> lists = new LinkedHashMap<>();

  public PinnedLists(Views views) {
    this(
        System::nanoTime,
        views::newest,
        views::turnoverBytes,
        (long) (Runtime.getRuntime().maxMemory() * HEAP_SHARE));
  }

  PinnedLists(LongSupplier nanoTime, Supplier<State> newest, LongSupplier turnover, long bytesMax) {
    this.newest = newest;
    this.turnover = turnover;
    this.bytesMax = bytesMax;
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
    return first(
        query, new CopiedListing<>(items, info.getPosition(), turnover.getAsLong()), info, page);
  }

  /** The first page of a scan that begins in this state. */
  public <T extends MessageLite> Slice<T> first(
      Message query, Scan<T> scan, State state, ReadInfo info, Page page) {
    return first(query, new StreamListing<>(scan, state, newest, turnover), info, page);
  }

  private <T extends MessageLite> Slice<T> first(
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
    if (pinned == null || from < 0) {
      throw expired();
    }
    if (!pinned.query().equals(query)) {
      throw ofAnotherList(page);
    }
    Pinned used = new Pinned(query, pinned.items(), pinned.info(), nanoTime.getAsLong());
    return slice(id, used, from, size(page));
  }

  static RefusedException ofAnotherList(Page page) {
    return RefusedException.invalid(
        "page.token",
        '"'
            + page.getToken()
            + "\" belongs to a listing with a different fleet, filter or resource type; "
            + "start again from the first page");
  }

  /** Keeps the first page's position, from which a watch sees every change that the list missed. */
  static ReadInfo continued(ReadInfo first, long position) {
    return position == first.getPosition()
        ? first
        : first.toBuilder().setPagePosition(position).build();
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

    synchronized (this) {
      lists.remove(id);
      if (page.next().isPresent()) {
        lists.put(id, pinned);
        forgetOld();
      } else if (from > 0) {
        // The last page may be rejected with OVERLOADED and requested again. It is evicted first.
        items.release();
        lists.putFirst(id, pinned);
        forgetOld();
      }
    }
    String token = page.next().isPresent() ? id + "." + page.next().getAsInt() : "";
    return new Slice<>(
        page.items(), continued(pinned.info(), page.position()), token, items.size());
  }

  /** To be called now and then: a list holds on to the state that it is of. */
  public synchronized void forgetOld() {
    long now = nanoTime.getAsLong();
    lists.values().removeIf(pinned -> now - pinned.usedNanos() > KEPT_NANOS);
    long recent = turnover.getAsLong() - bytesMax;
    long bytes = 0;
    for (Pinned pinned : lists.values()) {
      if (pinned.items().turnoverBytes() < recent) {
        pinned.items().outdated();
      }
      bytes += weight(pinned);
    }
    for (Iterator<Pinned> oldest = lists.values().iterator();
        bytes > bytesMax && oldest.hasNext(); ) {
      Pinned pinned = oldest.next();
      bytes -= weight(pinned);
      pinned.items().release();
      bytes += weight(pinned);
    }
    // The newest stays, however long it is: else nobody could read it.
    while (lists.size() > LISTS_MAX || (bytes > bytesMax && lists.size() > 1)) {
      bytes -= weight(lists.pollFirstEntry().getValue());
    }
  }

  private static long weight(Pinned pinned) {
    return pinned.items().heapBytes() + pinned.query().getSerializedSize();
  }

  static int size(Page page) {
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
