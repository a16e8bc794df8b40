package io.caxton.state.quota;

import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.v1.SetQuotaRequest;

/** Validates a change of a quota before it is appended to the log. */
final class QuotaChecks {
  private static final long LIMIT_MAX = 1_000_000_000_000_000L;
  private static final int RATE_MAX = 1_000_000;

  private QuotaChecks() {}

  static void check(Checks checks, SetQuotaRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    checks.range(Path.ROOT, "stored_bytes", request.getStoredBytes(), 0, LIMIT_MAX);
    checks.range(Path.ROOT, "waiting_tasks", request.getWaitingTasks(), 0, LIMIT_MAX);
    checks.range(Path.ROOT, "requests_per_second", request.getRequestsPerSecond(), 0, RATE_MAX);
    if (!request.hasStoredBytes()
        && !request.hasWaitingTasks()
        && !request.hasRequestsPerSecond()) {
      checks.fail(
          Path.ROOT,
          "stored_bytes",
          "not given",
          "set at least one of stored_bytes, waiting_tasks and requests_per_second");
    }
  }
}
