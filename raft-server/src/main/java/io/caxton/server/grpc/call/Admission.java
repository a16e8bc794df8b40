package io.caxton.server.grpc.call;

import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.error.RefusedException;
import io.caxton.server.storage.FreeSpace;
import io.caxton.state.Commands;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Priority;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Whether this node has room for what a client's command brings. Thread-safe. */
public final class Admission {
  private static final long DISK_RETRY_MILLIS = 5_000;
  private static final long STATE_RETRY_MILLIS = 5_000;
  private static final long MEMORY_RETRY_MILLIS = 100;

  private final FreeSpace freeSpace;
  private final StateMemory stateMemory;
  private final BodyMemory bodyMemory;

  public Admission(FreeSpace freeSpace, StateMemory stateMemory, BodyMemory bodyMemory) {
    this.freeSpace = freeSpace;
    this.stateMemory = stateMemory;
    this.bodyMemory = bodyMemory;
  }

  /** Empty while there is room for new work. */
  public Optional<String> whyNoNewWork() {
    if (freeSpace.isLow()) {
      return Optional.of(freeSpace.describe());
    }
    if (stateMemory.isFull()) {
      return Optional.of(stateMemory.describe());
    }
    return bodyMemory.isNearlyFull() ? Optional.of(bodyMemory.describe()) : Optional.empty();
  }

  /** Throws DISK_LOW, MEMORY_LOW or OVERLOADED, all definite, if not. */
  void check(Command request, Priority priority) {
    Footprint footprint = Commands.kind(request).footprint(request);
    boolean fills = priority == Priority.NEW_WORK || footprint == Footprint.BODIES;
    boolean large = footprint.isLarge();
    if ((fills && freeSpace.isLow()) || (large && freeSpace.isExhausted())) {
      throw RefusedException.retryLater(
          ErrorReason.DISK_LOW, freeSpace.describe(), DISK_RETRY_MILLIS);
    }
    if (((fills || footprint == Footprint.WORK_LATER) && stateMemory.isFull())
        || (footprint.usesHeapReserve() && !stateMemory.admitsHelp(request.getSerializedSize()))) {
      throw RefusedException.retryLater(
          ErrorReason.MEMORY_LOW, stateMemory.describe(), STATE_RETRY_MILLIS);
    }
    if ((fills || large) && bodyMemory.isNearlyFull()) {
      throw RefusedException.retryLater(
          ErrorReason.OVERLOADED, bodyMemory.describe(), MEMORY_RETRY_MILLIS);
    }
  }

  /** Throws DISK_LOW for new work of low criticality while there is still room for other work. */
  void checkReserve(Priority priority, BooleanSupplier low) {
    if (priority == Priority.NEW_WORK && freeSpace.isNearlyLow() && low.getAsBoolean()) {
      throw RefusedException.retryLater(
          ErrorReason.DISK_LOW,
          freeSpace.describe()
              + "; low-criticality work is rejected early to reserve the remaining space for "
              + "more critical work",
          DISK_RETRY_MILLIS);
    }
  }
}
