package io.caxton.server.grpc.stream;

import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.state.body.BodyReader;
import io.caxton.state.body.DamagedBodyException;
import io.caxton.state.view.State;
import io.caxton.v1.Detail;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.Refusal;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Streams the events of a journal or the messages of a conversation. No state is held between two
 * messages: a reader may take hours, and what it holds is its cursor. A follower that has read all
 * is woken by the hub.
 */
final class SequencePump<R> extends ReadyPump<R> implements WatchHub.Pumped {
  /** Where the bodies are, and which of them are kept. */
  record Range(long streamId, long firstSeq, long lastSeq) {}

  /** What differs from noun to noun. */
  interface Source<R> {
    /** As of this state; refuses if there is no such thing (any more). */
    Range range(State state);

    /** Where a reader starts that asks for this sequence number. */
    default long start(Range range, long from) {
      return from == 0 ? range.firstSeq() : from;
    }

    /** What one of its bodies is called. */
    String item();

    Page<R> page();

    /** Whether nothing will ever follow this one, as far as a range has shown. */
    default boolean endsAt(long lastSeq) {
      return false;
    }
  }

  /** A response in the making. */
  interface Page<R> {
    void add(byte[] array, int offset, int length) throws InvalidProtocolBufferException;

    R build(Optional<ReadInfo> info, long lastSeq);
  }

  private static final int PAGE_BYTES = 256 << 10;

  private final Views views;
  private final BodyReader bodies;
  private final Source<R> source;
  private final boolean follow;
  private final Runnable onEnd;

  // Set before the first pump.
  private Optional<ReadInfo> info = Optional.empty();
  private long toSeq;

  private int pageBytes;

  // Of the running step; the hub only looks.
  private volatile long cursor;
  private volatile long sentNanos;

  SequencePump(
      ServerCallStreamObserver<R> call,
      Executor blocking,
      StreamLimit limit,
      Views views,
      BodyReader bodies,
      Source<R> source,
      boolean follow,
      Runnable onEnd) {
    super(call, blocking, limit);
    this.views = views;
    this.bodies = bodies;
    this.source = source;
    this.follow = follow;
    this.onEnd = onEnd;
  }

  /**
   * @param from 0 means the first kept
   * @param to 0 means the end as of this state
   */
  void start(State state, ReadInfo asOf, long from, long to) {
    Range range = source.range(state);
    cursor = source.start(range, from);
    toSeq = to == 0 ? range.lastSeq() : Math.min(to, range.lastSeq());
    info = Optional.of(asOf);
    sentNanos = System.nanoTime();
    start();
  }

  @Override
  boolean step() throws DamagedBodyException {
    State state = views.newest();
    Range range = source.range(state);
    long end = follow ? range.lastSeq() : toSeq;
    if (cursor > end) {
      return stepAtEnd(range.lastSeq());
    }
    if (cursor < range.firstSeq()) {
      throw trimmed(range.firstSeq());
    }
    Page<R> page = source.page();
    pageBytes = 0;
    long from = cursor;
    long next =
        bodies.read(
            range.streamId(),
            from,
            end,
            (seq, array, offset, length) -> {
              cursor = seq + 1;
              return add(page, array, offset, length);
            });
    if (cursor == from) {
      throw missing(next);
    }
    send(page, range.lastSeq());
    return true;
  }

  /** False: the page is full, this was the last one. */
  private boolean add(Page<R> page, byte[] array, int offset, int length) {
    try {
      page.add(array, offset, length);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a stored " + source.item() + " cannot be read", e);
    }
    pageBytes += length;
    return pageBytes < PAGE_BYTES;
  }

  private RefusedException trimmed(long firstSeq) {
    return RefusedException.of(
        Refusal.newBuilder()
            .setReason(ErrorReason.EVENTS_TRIMMED)
            .setField("from_seq")
            .setMessage(
                "from_seq: the oldest retained "
                    + source.item()
                    + " has sequence number "
                    + firstSeq)
            .addDetails(Detail.newBuilder().setKey("first_seq").setValue(Long.toString(firstSeq)))
            .build());
  }

  private boolean stepAtEnd(long lastSeq) {
    boolean over = source.endsAt(lastSeq);
    if (over || info.isPresent() || (follow && quiet(System.nanoTime()))) {
      send(source.page(), lastSeq);
    }
    if (over || !follow) {
      complete();
    }
    return false;
  }

  private void send(Page<R> page, long lastSeq) {
    send(page.build(info, lastSeq));
    info = Optional.empty();
    sentNanos = System.nanoTime();
  }

  private boolean quiet(long nowNanos) {
    return nowNanos - sentNanos >= WatchHub.PROGRESS_NANOS;
  }

  /** Trimmed between the look at the row and the read; anything else is a fault. */
  private RuntimeException missing(long seq) {
    Range now = source.range(views.newest());
    return seq < now.firstSeq()
        ? trimmed(now.firstSeq())
        : new IllegalStateException("body " + seq + " of stream " + now.streamId() + " is missing");
  }

  /** By the hub: followers go on when there is more, or say that they live. */
  @Override
  public boolean pump(long nowNanos) {
    if (!isOpen()) {
      return false;
    }
    if (quiet(nowNanos) || hasMore()) {
      pump();
    }
    return true;
  }

  private boolean hasMore() {
    try {
      long lastSeq = source.range(views.newest()).lastSeq();
      return lastSeq >= cursor || source.endsAt(lastSeq);
    } catch (RefusedException gone) {
      return true;
    }
  }

  @Override
  void ended() {
    onEnd.run();
  }
}
