package io.caxton.server.engine;

import io.caxton.server.error.RefusedException;
import io.caxton.state.StateMachine;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Record;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The digests of this node's state at the positions where the log asked for one, and what a
 * majority has there. Thread-safe.
 */
public final class TakenDigests {
  private static final Logger LOG = LoggerFactory.getLogger(TakenDigests.class);
  private static final int KEPT = 8;

  /** Hears that this node's state is wrong; must not wait. */
  @FunctionalInterface
  public interface OnDifference {
    void differs(long position);
  }

  private final Executor worker;
  private final OnDifference onDifference;

  // Guarded by this.
  private final TreeMap<Long, CompletableFuture<Long>> digests = new TreeMap<>();

  private volatile long verifiedPosition;
  private volatile long costNanos;

  /**
   * @param worker one thread in the background: a digest reads the whole state
   */
  public TakenDigests(Executor worker, OnDifference onDifference) {
    this.worker = worker;
    this.onDifference = onDifference;
  }

  /** The state as it is right after the record that asked for it. */
  public void take(long position, State state) {
    CompletableFuture<Long> digest = at(position);
    // If the worker falls behind, skipping a comparison is better than exhausting the heap.
    SoftReference<State> waiting = new SoftReference<>(state);
    digest.whenComplete((taken, givenUp) -> waiting.clear());
    worker.execute(
        () -> {
          State frozen = waiting.get();
          if (frozen == null) {
            giveUp(digest);
            return;
          }
          long began = System.nanoTime();
          try {
            digest.complete(frozen.digest());
          } catch (UncheckedIOException e) {
            LOG.warn("could not compute the state digest: {}", e.getMessage());
            giveUp(digest);
          }
          costNanos = System.nanoTime() - began;
        });
  }

  /** Completes when the position has been applied here; never if this node was past it already. */
  public synchronized CompletableFuture<Long> at(long position) {
    CompletableFuture<Long> digest =
        digests.computeIfAbsent(position, asked -> new CompletableFuture<>());
    while (digests.size() > KEPT) {
      giveUp(digests.pollFirstEntry().getValue());
    }
    return digest;
  }

  /** What a majority has; without effect on a node that was not there then. */
  public void confirm(long position, long digest) {
    CompletableFuture<Long> own;
    synchronized (this) {
      own = digests.get(position);
    }
    if (own != null) {
      own.thenAccept(taken -> compare(position, taken, digest));
    }
  }

  private void compare(long position, long own, long agreed) {
    if (own == agreed) {
      verifiedPosition = position;
      return;
    }
    LOG.error(
        "this node's state has diverged: at position {} its digest is {}, but a "
            + "majority has {}",
        position,
        Long.toHexString(own),
        Long.toHexString(agreed));
    onDifference.differs(position);
  }

  /** The state was replaced: what was taken of the one before says nothing of this one. */
  public synchronized void forget() {
    digests.values().forEach(TakenDigests::giveUp);
    digests.clear();
  }

  private static void giveUp(CompletableFuture<Long> digest) {
    digest.completeExceptionally(
        RefusedException.of(
            ErrorReason.NOT_READY, "this node has no state digest for the requested position"));
  }

  /** The last position at which a majority had the same; 0 before the first. */
  public long verifiedPosition() {
    return verifiedPosition;
  }

  /** What the last digest took of a processor. */
  public long costNanos() {
    return costNanos;
  }

  /**
   * Does what a record asks of each replica; it was just applied to the state at {@code before}.
   */
  void applied(Record record, long before, StateMachine machine) {
    for (int i = 0; i < record.getCommandsCount(); i++) {
      Command command = record.getCommands(i);
      switch (command.getRequestCase()) {
        case TAKE_DIGEST -> take(before + i + 1, machine.freeze());
        case CONFIRM_DIGEST ->
            confirm(
                command.getConfirmDigest().getPosition(), command.getConfirmDigest().getDigest());
        default -> {}
      }
    }
  }
}
