package io.caxton.server.degrade;

import io.caxton.server.propose.Proposer;
import io.caxton.server.storage.FreeSpace;
import io.caxton.state.frame.Priority;
import io.caxton.v1.Command;
import io.caxton.v1.Degradation;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leader only: writes into the log when what is of low criticality has to wait, and when not. */
public final class Degrader {
  private static final Logger LOG = LoggerFactory.getLogger(Degrader.class);

  /** A longer time between two looks was a pause of the process. */
  private static final long ELAPSED_MILLIS_MAX = 150;

  /** After so long another node has led: what this one saw before says nothing. */
  private static final long FORGET_NANOS = 10_000_000_000L;

  private final Proposer proposer;
  private final LowLane lane;
  private final FreeSpace disk;
  private final BooleanSupplier degraded;
  private final long overloadItems;
  private Overload overload = new Overload();
  private long lookedNanos = System.nanoTime();
  private String proposedCause = "";
  private CompletableFuture<?> proposed = CompletableFuture.completedFuture(null);

  public Degrader(
      Proposer proposer,
      LowLane lane,
      FreeSpace disk,
      BooleanSupplier degraded,
      long overloadItems) {
    this.proposer = proposer;
    this.lane = lane;
    this.disk = disk;
    this.degraded = degraded;
    this.overloadItems = overloadItems;
  }

  /** Ten times a second or more, from one thread. */
  public void look() {
    long now = System.nanoTime();
    if (now - lookedNanos > FORGET_NANOS) {
      overload = new Overload();
    }
    long elapsedMillis = Math.min(ELAPSED_MILLIS_MAX, (now - lookedNanos) / 1_000_000);
    lookedNanos = now;
    boolean busy = proposer.hasPending(overloadItems);
    boolean overloaded = overload.look(elapsedMillis, busy, lane.isCrowded());
    lane.loaded(busy || overloaded);
    // Low work that is alone has nothing to give way to: held back, it would only pile up.
    String ofLoad = (overloaded && lane.hasCriticalWork()) ? "overload" : "";
    String cause = disk.hasRoom() ? ofLoad : "low disk";
    if (proposed.isDone()
        && (degraded.getAsBoolean() == cause.isEmpty() || !cause.equals(proposedCause))) {
      proposedCause = cause;
      proposed =
          proposer
              .propose(
                  Command.newBuilder().setDegrade(Degradation.newBuilder().setCause(cause)).build(),
                  Priority.FINISHING)
              .thenRun(
                  () ->
                      LOG.info(
                          "low-criticality work {}",
                          cause.isEmpty()
                              ? "is no longer throttled"
                              : "is throttled because of " + cause));
    }
  }
}
