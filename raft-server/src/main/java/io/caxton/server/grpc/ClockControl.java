package io.caxton.server.grpc;

import io.caxton.v1.AdvanceClockRequest;
import io.caxton.v1.AdvanceClockResponse;
import java.util.function.BooleanSupplier;

/** Advances the clock of a test server. Any other server rejects the request. */
@FunctionalInterface
public interface ClockControl {
  /** Blocks until the time has passed, or until the caller has cancelled the call. */
  AdvanceClockResponse advance(AdvanceClockRequest request, BooleanSupplier cancelled);
}
