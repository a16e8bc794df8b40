package io.caxton.state.frame;

import com.google.protobuf.Message;
import io.caxton.state.fleet.FleetRows;
import java.util.Optional;

/**
 * What a request adds to its fleet.
 *
 * @param bytes an estimate; not positive if the request needs no space
 * @param running whether it serves work that the fleet has already accepted
 */
public record Demand(int tasks, long bytes, boolean running) {
  /** A redrive moves a payload from one task to another. */
  public static final Demand REDRIVE = new Demand(1, 0, false);

  /** Approximately what the cluster adds to a submitted task. */
  public static final int TASK_BYTES = 64;

  /** For a request that finishes, renews or deletes something, which no quota may prevent. */
  public static Optional<Demand> exempt(Message request, FleetRows fleet) {
    return Optional.empty();
  }

  /** For a request that counts only towards the request rate. */
  public static Optional<Demand> rateOnly(Message request, FleetRows fleet) {
    return adding(0, 0, false);
  }

  public static Optional<Demand> adding(int tasks, long bytes, boolean running) {
    return Optional.of(new Demand(tasks, bytes + (long) tasks * TASK_BYTES, running));
  }
}
