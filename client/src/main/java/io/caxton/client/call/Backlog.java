package io.caxton.client.call;

import io.caxton.client.failure.CallFailure;
import io.caxton.client.node.ClientConfig;
import io.caxton.v1.ErrorReason;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Bounds the items that the client holds without an answer, for all batchers together. */
public final class Backlog {
  private final int itemsMax;
  private final boolean block;
  private final BooleanSupplier onNetworkThread;
  private final AtomicInteger items = new AtomicInteger();
  private volatile int blocked;

  Backlog(ClientConfig config, BooleanSupplier onNetworkThread) {
    itemsMax = config.itemsWaitingMax();
    block = config.blockWhenFull();
    this.onNetworkThread = onNetworkThread;
  }

  /** Takes a place for one item, or waits for one; otherwise says why there is none. */
  public Optional<CallFailure> enter() {
    return items.incrementAndGet() > itemsMax ? full() : Optional.empty();
  }

  private Optional<CallFailure> full() {
    if (!block) {
      items.decrementAndGet();
      return Optional.of(
          CallFailure.refused(
              ErrorReason.OVERLOADED,
              "this client has reached its limit of "
                  + itemsMax
                  + " items awaiting a response; slow down or raise itemsWaitingMax"));
    }
    // The network thread brings the answers that make room: it must not wait for them.
    if (onNetworkThread.getAsBoolean()) {
      return Optional.empty();
    }
    items.decrementAndGet();
    synchronized (this) {
      blocked++;
      try {
        while (!tryEnter()) {
          wait();
        }
        return Optional.empty();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return Optional.of(
            CallFailure.refused(
                ErrorReason.OVERLOADED,
                "interrupted while waiting for space in the client's request backlog"));
      } finally {
        blocked--;
      }
    }
  }

  private boolean tryEnter() {
    int held = items.get();
    while (held < itemsMax) {
      if (items.compareAndSet(held, held + 1)) {
        return true;
      }
      held = items.get();
    }
    return false;
  }

  public void leave(int count) {
    items.addAndGet(-count);
    if (blocked > 0) {
      synchronized (this) {
        notifyAll();
      }
    }
  }

  public int items() {
    return items.get();
  }
}
