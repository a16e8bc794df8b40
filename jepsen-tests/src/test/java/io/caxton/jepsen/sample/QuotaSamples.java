package io.caxton.jepsen.sample;

import io.caxton.v1.QuotasGrpc;
import io.caxton.v1.SetQuotaRequest;
import java.util.List;

/** A quota that the other samples stay within. */
final class QuotaSamples {
  private QuotaSamples() {}

  static List<Sample<?>> of(Story story) {
    return List.of(
        new Sample<>(
                story,
                QuotasGrpc.getSetQuotaMethod(),
                () -> SetQuotaRequest.newBuilder().setStoredBytes(1L << 40))
            .malformed("stored_bytes", -1L, Long.MAX_VALUE)
            .malformed("stored_bytes", request -> request.clearStoredBytes())
            .malformed("waiting_tasks", -1L)
            .malformed("requests_per_second", -1, 1_000_001));
  }
}
