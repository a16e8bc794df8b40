package io.caxton.server.read;

import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the memory of the responses that clients have not read yet. At the limit, large reads are
 * rejected, streams pause, and clients that have stopped reading are disconnected. Thread-safe.
 */
public final class ResponseMemory {
  /** Shared by all ports, as the heap and the direct memory of a process are. */
  public static final ResponseMemory PROCESS =
      new ResponseMemory(Runtime.getRuntime().maxMemory() / 5, System::nanoTime);

  /** A smaller response takes about as much memory as its call, and is always sent. */
  public static final int SMALL_BYTES = 4 << 10;

  static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Larger responses leave a quarter of the limit to the others. */
  private static final int LARGE_BYTES = 256 << 10;

  private static final long RETRY_MILLIS = 200;
  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final String FULL =
      "this node has reached its memory limit for responses that clients have not read yet: retry"
          + " later, with fewer concurrent reads";

  private final long bytesMax;
  private final LongSupplier nanoTime;
  private final AtomicLong bytes = new AtomicLong();
  // When each client last made progress, the earliest first. Guarded by this.
  private final SequencedMap<Hold, Long> holds = new LinkedHashMap<>();

  public ResponseMemory(long bytesMax, LongSupplier nanoTime) {
    this.bytesMax = bytesMax;
    this.nanoTime = nanoTime;
  }

  /** The unread bytes of one call. */
  public final class Hold implements AutoCloseable {
    private final Runnable disconnect;
    private final AtomicLong held = new AtomicLong();
    private volatile boolean closed;

    private Hold(Runnable disconnect) {
      this.disconnect = disconnect;
    }

    public void add(long more) {
      if (more == 0) {
        return;
      }
      synchronized (ResponseMemory.this) {
        held.addAndGet(more);
        bytes.addAndGet(more);
        holds.putIfAbsent(this, nanoTime.getAsLong());
      }
      if (closed) {
        clear();
      }
      disconnectStalled(bytesMax);
    }

    /** The client has read some. */
    public void remove(long less) {
      if (held.get() > 0) {
        synchronized (ResponseMemory.this) {
          long freed = Math.min(less, held.get());
          bytes.addAndGet(-freed);
          holds.remove(this);
          if (held.addAndGet(-freed) > 0) {
            holds.put(this, nanoTime.getAsLong());
          }
        }
      }
    }

    public void clear() {
      remove(Long.MAX_VALUE);
    }

    @Override
    public void close() {
      closed = true;
      clear();
    }
  }

  /**
   * @param disconnect frees the memory; any thread may run it, and it must not block
   */
  public Hold hold(Runnable disconnect) {
    return new Hold(disconnect);
  }

  /** Whether a response of this size may be added now. */
  public boolean admits(long size) {
    if (size < SMALL_BYTES) {
      return true;
    }
    long limit = size > LARGE_BYTES ? bytesMax / 4 * 3 : bytesMax;
    disconnectStalled(limit);
    return bytes.get() <= limit;
  }

  /** Waits for the memory to build one message of a stream, or until the stream has ended. */
  public Hold reserve(BooleanSupplier open) {
    while (!admits(AnswerBudget.BYTES_MAX) && open.getAsBoolean()) {
      LockSupport.parkNanos(WAIT_NANOS);
    }
    Hold reserved = hold(() -> {});
    reserved.add(AnswerBudget.BYTES_MAX);
    return reserved;
  }

  private void disconnectStalled(long limit) {
    while (bytes.get() > limit) {
      Hold stalled;
      synchronized (this) {
        Map.Entry<Hold, Long> oldest = holds.firstEntry();
        if (oldest == null || nanoTime.getAsLong() - oldest.getValue() < STALLED_NANOS) {
          return;
        }
        stalled = oldest.getKey();
        stalled.close();
      }
      stalled.disconnect.run();
    }
  }

  public long bytes() {
    return bytes.get();
  }

  /** The error for a read that was not admitted. */
  public static RefusedException full() {
    return RefusedException.retryLater(ErrorReason.OVERLOADED, FULL, RETRY_MILLIS);
  }

  public static boolean isFull(RefusedException error) {
    return error.refusal().getMessage().equals(FULL);
  }
}
