package io.caxton.server.http.call;

import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.server.read.ResponseMemory;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** What comes back of one call, for one reader that may wait. */
public abstract class Answers implements AutoCloseable {
  /** Waits without a timer, which would cost a virtual thread two hand-overs. */
  static final long UNTIMED = Long.MAX_VALUE;

  /** A response takes about this many times its size on the heap once it is converted to JSON. */
  private static final long JSON_FACTOR = 4;

  private record End(Optional<RefusedException> refusal) {}

  private final BlockingQueue<Object> arrived = new LinkedBlockingQueue<>();
  private final ResponseMemory.Hold unread = ResponseMemory.PROCESS.hold(this::abandon);
  final Endpoint endpoint;
  private Optional<End> end = Optional.empty();

  Answers(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  /**
   * The next one; empty if none came in time or none will come, see {@link #ended}.
   *
   * @throws RefusedException if the call ended so
   */
  public final Optional<Message> next(long waitMillis) throws InterruptedException {
    if (end.isPresent()) {
      return Optional.empty();
    }
    Object next =
        waitMillis == UNTIMED ? arrived.take() : arrived.poll(waitMillis, TimeUnit.MILLISECONDS);
    switch (next) {
      case null -> {
        return Optional.empty();
      }
      case CancellationException abandoned -> {
        close();
        throw abandoned;
      }
      case End last -> {
        end = Optional.of(last);
        finished();
        if (last.refusal().isPresent()) {
          throw last.refusal().get();
        }
        return Optional.empty();
      }
      default -> {
        if (!endpoint.answersOnce()) {
          unread.remove(heapBytes((Message) next));
        }
        taken();
        return Optional.of((Message) next);
      }
    }
  }

  public final boolean ended() {
    return end.isPresent();
  }

  final void add(Message answer) {
    long bytes = heapBytes(answer);
    if (endpoint.answersOnce() && endpoint.onlyReads() && !ResponseMemory.PROCESS.admits(bytes)) {
      arrived.add(new End(Optional.of(ResponseMemory.full())));
      return;
    }
    unread.add(bytes);
    arrived.add(answer);
  }

  private static long heapBytes(Message answer) {
    int size = answer.getSerializedSize();
    return size < ResponseMemory.SMALL_BYTES ? 0 : JSON_FACTOR * size;
  }

  final void end(Status status, Metadata trailers) {
    arrived.add(
        new End(status.isOk() ? Optional.empty() : Optional.of(Refusals.of(status, trailers))));
  }

  /** Makes the reader cancel the call and throw {@link CancellationException}; any thread. */
  final void abandon() {
    arrived.add(new CancellationException());
  }

  final int waiting() {
    return arrived.size();
  }

  /** The reader took one. */
  abstract void taken();

  /** The reader has seen the end. */
  abstract void finished();

  /** Whatever else would come is not wanted. */
  @Override
  public final void close() {
    unread.close();
    cancel();
  }

  abstract void cancel();
}
