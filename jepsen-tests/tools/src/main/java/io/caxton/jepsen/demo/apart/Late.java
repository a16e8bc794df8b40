package io.caxton.jepsen.demo.apart;

import io.caxton.jepsen.workload.Calls;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Something did not come to pass. */
final class Late extends RuntimeException {
  static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long serialVersionUID = 1;

  Late(String what) {
    super("timed out after " + PATIENCE.toSeconds() + " s waiting for " + what);
  }

  static void await(String what, BooleanSupplier reached) {
    if (Calls.untilPresent(PATIENCE, () -> Optional.of(reached.getAsBoolean()).filter(yes -> yes))
        .isEmpty()) {
      throw new Late(what);
    }
  }
}
