package io.caxton.server.grpc.stream;

import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the streams that a node serves at once. */
public final class StreamLimit {
  private final long streamsMax;
  private final AtomicLong open = new AtomicLong();

  public StreamLimit(long streamsMax) {
    this.streamsMax = streamsMax;
  }

  public void enter() {
    if (open.incrementAndGet() > streamsMax) {
      open.decrementAndGet();
      throw RefusedException.of(ErrorReason.LIMIT_REACHED, describe());
    }
  }

  /** Empty while one more may be opened. */
  public Optional<String> whyFull() {
    return open.get() >= streamsMax ? Optional.of(describe()) : Optional.empty();
  }

  private String describe() {
    return "this node has reached its limit of open streams (streams-max = " + streamsMax + ")";
  }

  public void leave() {
    open.decrementAndGet();
  }

  public long open() {
    return open.get();
  }
}
