package io.caxton.state.run;

import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.state.check.ResultLimits;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.PreviewForkRequest;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;

/** Validates the requests that read, signal, settle or fork a run from outside. */
public final class HistoryChecks {
  private static final int SIGNAL_ID_BYTES_MAX = 256;
  private static final int NAME_BYTES_MAX = 128;

  private HistoryChecks() {}

  static void signal(Checks checks, SignalTasksRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    checks.items(Path.ROOT, "signals", request.getSignalsCount());
    for (int i = 0; i < request.getSignalsCount() && !checks.failed(); i++) {
      Path path = Path.ROOT.in("signals", i);
      Signal signal = request.getSignals(i);
      CommonChecks.taskId(checks, path, signal.getTaskId());
      RunChecks.key(checks, path, "name", signal.getName());
      checks.contentMax(path, "payload", signal.getPayload(), ResultLimits.BYTES_MAX);
      checks.textMax(path, "id", signal.getId(), SIGNAL_ID_BYTES_MAX);
    }
  }

  static void settle(Checks checks, SettleEffectRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    RunChecks.effectOf(checks, request.getSubject(), request.getKey());
    checks.contentMax(Path.ROOT, "result", request.getResult(), ResultLimits.BYTES_MAX);
    checks.textMax(Path.ROOT, "by", request.getBy(), NAME_BYTES_MAX);
    if (!request.hasResult() && !request.getRetry()) {
      checks.fail(Path.ROOT, "outcome", "not given", "set result, or set retry to true");
    }
  }

  static void fork(Checks checks, ForkRunRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    CommonChecks.taskId(checks, Path.ROOT, request.getTaskId());
    idOrEmpty(checks, "from_key", request.getFromKey());
    idOrEmpty(checks, "new_task_id", request.getNewTaskId());
    checks.contentMax(Path.ROOT, "payload", request.getPayload(), ResultLimits.BYTES_MAX);
  }

  public static void checkRead(Checks checks, PreviewForkRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    PageChecks.page(checks, request.getPage());
    CommonChecks.taskId(checks, Path.ROOT, request.getTaskId());
    idOrEmpty(checks, "from_key", request.getFromKey());
  }

  public static void checkRead(Checks checks, GetRunRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    PageChecks.page(checks, request.getPage());
    if (request.getTaskId().isEmpty() == request.getRunId().isEmpty()) {
      checks.fail(
          Path.ROOT,
          "task_id",
          Checks.shown(request.getTaskId()),
          "set exactly one of task_id and run_id");
    }
    idOrEmpty(checks, "task_id", request.getTaskId());
    idOrEmpty(checks, "run_id", request.getRunId());
    checks.range(Path.ROOT, "result_bytes_max", request.getResultBytesMax(), 0, Integer.MAX_VALUE);
    checks.countMax(Path.ROOT, "keys", request.getKeysCount(), Checks.ITEMS_MAX);
    for (int i = 0; i < request.getKeysCount() && !checks.failed(); i++) {
      RunChecks.key(checks, Path.ROOT, "keys[" + i + "]", request.getKeys(i));
    }
  }

  private static void idOrEmpty(Checks checks, String field, String value) {
    checks.nameOrEmpty(Path.ROOT, field, value, Characters.ID, CommonChecks.ID_CHARACTERS_MAX);
  }
}
