package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.stream.CursorStream;
import io.caxton.v1.Change;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import io.caxton.v1.WatchesGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A stream of changes that goes on over lost connections, at another node if need be, from the last
 * position received: no gap, no duplicate.
 */
public final class Watch implements AutoCloseable {
  /** The server says something at least every 5 s. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(12);

  private final CompletableFuture<Long> started = new CompletableFuture<>();
  private final Calls calls;
  private volatile long position;

  // Guarded by this.
  private CursorStream<WatchRequest, WatchResponse> stream;
  private boolean closed;

  Watch(Calls calls, WatchRequest request, WatchListener listener) {
    this.calls = calls;
    position = request.getFromPosition();
    open(request, listener);
  }

  private synchronized void open(WatchRequest request, WatchListener listener) {
    if (closed) {
      return;
    }
    stream =
        new CursorStream<>(
            calls,
            calls.home(),
            WatchesGrpc.getWatchMethod(),
            new Reading(request, listener),
            new CursorStream.Patience(SILENCE_NANOS, Long.MAX_VALUE));
    stream.start();
  }

  /** Completes with the position the watch starts from: every later change will be given. */
  public CompletableFuture<Long> started() {
    return started.copy();
  }

  /** All changes up to here have been given to the listener. */
  public long position() {
    return position;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      stream.close();
    }
    started.cancel(false);
  }

  private final class Reading implements CursorStream.Reader<WatchRequest, WatchResponse> {
    private final WatchRequest request;
    private final WatchListener listener;

    /** Of a command whose changes come in several responses, those that are here. */
    private List<Change> begun = List.of();

    Reading(WatchRequest request, WatchListener listener) {
      this.request = request;
      this.listener = listener;
    }

    @Override
    public WatchRequest rest() {
      return request.toBuilder().setFromPosition(position).build();
    }

    @Override
    public void received(WatchResponse response) {
      long after = Math.max(position, response.getPosition());
      List<Change> changes = withBegun(response.getChangesList());
      if (!changes.isEmpty() && changes.getLast().getPosition() > after) {
        begun = changes;
        return;
      }
      begun = List.of();
      give(changes, after);
      started.complete(after);
    }

    /** Without changes a stream begins: what the one before had begun comes again as a whole. */
    private List<Change> withBegun(List<Change> changes) {
      if (changes.isEmpty() || (begun.isEmpty() && changes.getFirst().getPosition() > position)) {
        return changes;
      }
      return Stream.concat(
              begun.stream(), changes.stream().filter(change -> change.getPosition() > position))
          .toList();
    }

    private void give(List<Change> changes, long after) {
      try {
        listener.onChanges(changes, after);
      } catch (RuntimeException thrown) {
        throw CaxtonException.of(
            CallFailure.of(CallFailure.Cause.PROTOCOL, true, "the listener failed: " + thrown));
      } finally {
        position = after;
      }
    }

    /** Never: a watch goes on until somebody ends it. */
    @Override
    public boolean complete() {
      return false;
    }

    @Override
    public void ended(Optional<RuntimeException> failure) {
      DefiniteFailure last = (DefiniteFailure) failure.orElseThrow();
      if (last.details().containsKey("restored")) {
        long from = Long.parseLong(last.details().get("first_position")) - 1;
        try {
          if (listener.onRestored(from)) {
            position = from;
            open(request, listener);
            return;
          }
        } catch (RuntimeException ofListener) {
          last.addSuppressed(ofListener);
        }
      }
      started.completeExceptionally(last);
      listener.onEnd(last);
    }
  }
}
