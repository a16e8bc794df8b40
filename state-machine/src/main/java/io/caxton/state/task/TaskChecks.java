package io.caxton.state.task;

import com.google.protobuf.ByteString;
import io.caxton.state.check.Characters;
import io.caxton.state.check.ChargeChecks;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.state.check.ResultLimits;
import io.caxton.state.check.WallTimes;
import io.caxton.state.queue.DeclaredOptions;
import io.caxton.state.queue.QueueChecks;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.Charge;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.Compensation;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.ExtendTasksRequest;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.FailedEntry;
import io.caxton.v1.Label;
import io.caxton.v1.LateResults;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.Refusal;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.SettleLateResultRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.TaskChange;
import java.util.List;
import java.util.Optional;

/** Requests about tasks. */
public final class TaskChecks {
  private static final int PAYLOAD_BYTES_MAX = 1 << 20;
  // The id of its compensation is longer by a few characters.
  private static final int UNDOABLE_ID_CHARACTERS_MAX = 240;

  private static final int MESSAGE_BYTES_MAX = 1 << 10;
  private static final int TRACEBACK_BYTES_MAX = 4 << 10;
  private static final int PROGRESS_BYTES_MAX = 1 << 10;
  private static final int PRIORITY_MAX = 9;
  private static final long DELAY_MILLIS_MAX = 31_536_000_000L;
  private static final long DEADLINE_AFTER_MILLIS_MAX = 100_000 * 86_400_000L;
  // The end of the year 9999.
  private static final long DUE_WALL_MILLIS_MAX = 253_402_300_799_999L;
  private static final int ORDERING_KEY_CHARACTERS_MAX = 128;
  private static final int FAIRNESS_KEY_CHARACTERS_MAX = 128;
  private static final int QUEUES_MAX = 16;
  private static final int KEYS_MAX = 100;
  private static final int KEY_CHARACTERS_MAX = 128;
  private static final int WAIT_MILLIS_MAX = 60_000;
  private static final int CREDIT_MAX = 10_000;

  private static final long HOLD_AFTER_MILLIS_MAX = 31_536_000_000L;

  private TaskChecks() {}

  static void check(Checks checks, SubmitTasksRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    checks.items(Path.ROOT, "tasks", request.getTasksCount());
    for (int i = 0; i < request.getTasksCount() && !checks.failed(); i++) {
      newTask(checks, Path.ROOT.in("tasks", i), request.getTasks(i));
    }
  }

  public static void newTask(Checks checks, Path item, NewTask task) {
    checks.nameOrEmpty(item, "id", task.getId(), Characters.ID, CommonChecks.ID_CHARACTERS_MAX);
    CommonChecks.queue(checks, item, "queue", task.getQueue());
    work(checks, item, task.getPayload(), task.getLabelsList(), task.getPriority());
    if (task.hasRetry()) {
      QueueChecks.retry(checks, item.in("retry"), task.getRetry());
    }
    checks.range(item, "delay_millis", task.getDelayMillis(), 0, DELAY_MILLIS_MAX);
    checks.range(
        item, "attempt_timeout_millis", task.getAttemptTimeoutMillis(), 0, Integer.MAX_VALUE);
    wallTimes(checks, item, task);
    CommonChecks.lease(checks, item, task.getLeaseMillis());
    checks.nameOrEmpty(
        item, "ordering_key", task.getOrderingKey(), Characters.ID, ORDERING_KEY_CHARACTERS_MAX);
    checks.nameOrEmpty(
        item, "fairness_key", task.getFairnessKey(), Characters.ID, FAIRNESS_KEY_CHARACTERS_MAX);
    CommonChecks.versionedCapability(checks, item, "capability", task.getCapability());
    if (task.getLateResults() == LateResults.UNRECOGNIZED) {
      checks.fail(
          item,
          "late_results",
          Integer.toString(task.getLateResultsValue()),
          "it must be a LateResults value (0 to 2)");
    }
    checks.range(item, "start_timeout_millis", task.getStartTimeoutMillis(), 0, DELAY_MILLIS_MAX);
    checks.range(item, "total_timeout_millis", task.getTotalTimeoutMillis(), 0, DELAY_MILLIS_MAX);
    checks.countMax(
        item, "cleared_options", task.getClearedOptionsCount(), DeclaredOptions.CLEARABLE.size());
    for (String name : task.getClearedOptionsList()) {
      if (!DeclaredOptions.CLEARABLE.contains(name)) {
        checks.fail(
            item,
            "cleared_options",
            Checks.shown(name),
            "it must be one of " + DeclaredOptions.CLEARABLE);
      }
    }
    CommonChecks.traceparent(checks, item, task.getTraceparent());
    CommonChecks.tracestate(checks, item, task.getTraceparent(), task.getTracestate());
    CommonChecks.agentOrEmpty(checks, item, "outcome_to", task.getOutcomeTo());
    ChargeChecks.charges(checks, item, "charges", task.getChargesList());
    if (task.getChargesCount() > 0
        && task.getChargesList().stream().anyMatch(Charge::getEstimated)) {
      checks.fail(item, "charges", "estimated", "only an effect's charge can be");
    }
    ChargeChecks.caps(checks, item, task.getCapsList());
    if (task.hasCompensation()) {
      checks.nameOrEmpty(item, "id", task.getId(), Characters.ID, UNDOABLE_ID_CHARACTERS_MAX);
      compensation(checks, item.in("compensation"), task.getCompensation());
    }
  }

  private static void wallTimes(Checks checks, Path item, NewTask task) {
    long due = task.getDueWallMillis();
    long deadline = task.getDeadlineWallMillis();
    long after = task.getDeadlineAfterMillis();
    WallTimes.check(checks, item, "deadline_wall_millis", deadline);
    WallTimes.check(checks, item, "due_wall_millis", due);
    checks.range(item, "due_wall_millis", due, 0, DUE_WALL_MILLIS_MAX);
    checks.range(item, "deadline_after_millis", after, 0, DEADLINE_AFTER_MILLIS_MAX);
    if (due != 0 && task.getDelayMillis() != 0) {
      checks.fail(
          item, "due_wall_millis", Long.toString(due), "set either it or delay_millis, not both");
    }
    if (deadline != 0 && after != 0) {
      checks.fail(
          item,
          "deadline_after_millis",
          Long.toString(after),
          "set either it or deadline_wall_millis, not both");
    }
    if (deadline != 0 && due >= deadline) {
      checks.fail(
          item,
          "due_wall_millis",
          Long.toString(due),
          "it must be before deadline_wall_millis (" + deadline + "), or the task could never run");
    }
  }

  static void work(Checks checks, Path item, ByteString payload, List<Label> labels, int priority) {
    checks.contentMax(item, "payload", payload, PAYLOAD_BYTES_MAX);
    CommonChecks.labels(checks, item, labels);
    checks.range(item, "priority", priority, 0, PRIORITY_MAX);
  }

  static void check(Checks checks, ClaimTasksRequest request) {
    CommonChecks.agentCall(checks, request.getCall(), request.getFleet(), request.getAgentId());
    queues(checks, request.getQueuesList());
    checks.range(Path.ROOT, "max_tasks", request.getMaxTasks(), 0, Checks.ITEMS_MAX);
    CommonChecks.lease(checks, Path.ROOT, request.getLeaseMillis());
    checks.range(Path.ROOT, "wait_millis", request.getWaitMillis(), 0, WAIT_MILLIS_MAX);
  }

  /** The opening message of a grant stream, of which the leader makes claims. */
  public static Optional<Refusal> check(OpenGrants request) {
    Checks checks = new Checks();
    CommonChecks.fleet(checks, request.getFleet());
    CommonChecks.agent(checks, Path.ROOT, request.getAgentId());
    queues(checks, request.getQueuesList());
    checks.range(Path.ROOT, "credit", request.getCredit(), 0, CREDIT_MAX);
    CommonChecks.lease(checks, Path.ROOT, request.getLeaseMillis());
    CommonChecks.heldGrants(checks, Path.ROOT, request.getHeldGrantsList());
    return checks.refusal();
  }

  private static void queues(Checks checks, List<String> queues) {
    checks.countMax(Path.ROOT, "queues", queues.size(), QUEUES_MAX);
    for (int i = 0; i < queues.size() && !checks.failed(); i++) {
      CommonChecks.queue(checks, Path.ROOT, "queues[" + i + "]", queues.get(i));
    }
  }

  static void check(Checks checks, ExtendTasksRequest request) {
    CommonChecks.agentCall(checks, request.getCall(), request.getFleet(), request.getAgentId());
    checks.items(Path.ROOT, "extensions", request.getExtensionsCount());
    for (int i = 0; i < request.getExtensionsCount() && !checks.failed(); i++) {
      Path item = Path.ROOT.in("extensions", i);
      CommonChecks.taskId(checks, item, request.getExtensions(i).getTaskId());
      CommonChecks.lease(checks, item, request.getExtensions(i).getLeaseMillis());
      checks.contentMax(
          item, "progress", request.getExtensions(i).getProgress(), PROGRESS_BYTES_MAX);
    }
  }

  static void check(Checks checks, CompleteTasksRequest request) {
    CommonChecks.agentCall(checks, request.getCall(), request.getFleet(), request.getAgentId());
    checks.items(Path.ROOT, "completions", request.getCompletionsCount());
    for (int i = 0; i < request.getCompletionsCount() && !checks.failed(); i++) {
      completion(checks, Path.ROOT.in("completions", i), request.getCompletions(i));
    }
  }

  public static void completion(Checks checks, Path item, Completion completion) {
    CommonChecks.taskId(checks, item, completion.getTaskId());
    checks.range(
        item, "continuation.seen", completion.getContinuation().getSeen(), 0, Integer.MAX_VALUE);
    checks.contentMax(item, "result", completion.getResult(), ResultLimits.BYTES_MAX);
  }

  static void check(Checks checks, FailTasksRequest request) {
    CommonChecks.agentCall(checks, request.getCall(), request.getFleet(), request.getAgentId());
    checks.items(Path.ROOT, "failures", request.getFailuresCount());
    for (int i = 0; i < request.getFailuresCount() && !checks.failed(); i++) {
      Path item = Path.ROOT.in("failures", i);
      CommonChecks.taskId(checks, item, request.getFailures(i).getTaskId());
      checks.contentMax(item, "message", request.getFailures(i).getMessage(), MESSAGE_BYTES_MAX);
      checks.contentMax(
          item, "traceback", request.getFailures(i).getTraceback(), TRACEBACK_BYTES_MAX);
      keys(
          checks,
          item,
          "entries",
          request.getFailures(i).getEntriesList().stream().map(FailedEntry::getKey).toList());
      keys(
          checks,
          item,
          "entries",
          request.getFailures(i).getEntriesList().stream().map(FailedEntry::getReader).toList());
      long delay = request.getFailures(i).getDelayMillis();
      checks.range(item, "delay_millis", delay, 0, DELAY_MILLIS_MAX);
      if (delay != 0 && request.getFailures(i).getFinal()) {
        checks.fail(
            item,
            "delay_millis",
            Long.toString(delay),
            "a final failure is not retried, so set either it or final, not both");
      }
    }
  }

  static void check(Checks checks, ReleaseTasksRequest request) {
    CommonChecks.agentCall(checks, request.getCall(), request.getFleet(), request.getAgentId());
    checks.items(Path.ROOT, "releases", request.getReleasesCount());
    for (int i = 0; i < request.getReleasesCount() && !checks.failed(); i++) {
      Path item = Path.ROOT.in("releases", i);
      CommonChecks.taskId(checks, item, request.getReleases(i).getTaskId());
      checks.range(
          item, "delay_millis", request.getReleases(i).getDelayMillis(), 0, DELAY_MILLIS_MAX);
    }
  }

  public static void check(Checks checks, ChangeTasksRequest request) {
    CommonChecks.fleet(checks, request.getFleet());
    PageChecks.filter(checks, request.getFilter());
    int change = request.getChangeValue();
    if (change < 1 || request.getChange() == TaskChange.UNRECOGNIZED) {
      checks.fail(
          Path.ROOT, "change", Integer.toString(change), "it must be a TaskChange value (1 to 8)");
    }
    if (request.getChange() == TaskChange.TASK_CHANGE_ERASE
        && request.getFilter().getAllFields().isEmpty()) {
      checks.fail(Path.ROOT, "filter", "empty", "TASK_CHANGE_ERASE needs at least one condition");
    }
    boolean prioritises = request.getChange() == TaskChange.TASK_CHANGE_PRIORITY;
    checks.range(Path.ROOT, "priority", request.getPriority(), 0, prioritises ? PRIORITY_MAX : 0);
    CommonChecks.workerVersion(checks, Path.ROOT, request.getVersion());
    if (request.getVersion().isEmpty() == (request.getChange() == TaskChange.TASK_CHANGE_MOVE)) {
      checks.fail(
          Path.ROOT,
          "version",
          Checks.shown(request.getVersion()),
          "TASK_CHANGE_MOVE needs it, and no other change accepts it");
    }
    if (request.getRetryKeysCount() > 0 && request.getChange() != TaskChange.TASK_CHANGE_RESUME) {
      checks.fail(Path.ROOT, "retry_keys", "given", "only TASK_CHANGE_RESUME accepts it");
    }
    keys(
        checks,
        Path.ROOT,
        "retry_keys",
        request.getRetryKeysList().stream().map(key -> key.replaceFirst("[*]$", "")).toList());
    PageChecks.page(checks, request.getPage());
  }

  static void check(Checks checks, CancelTasksRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    taskIds(checks, request.getTaskIdsList());
  }

  public static void taskIds(Checks checks, List<String> ids) {
    checks.items(Path.ROOT, "task_ids", ids.size());
    for (int i = 0; i < ids.size() && !checks.failed(); i++) {
      checks.name(
          Path.ROOT,
          "task_ids[" + i + "]",
          ids.get(i),
          Characters.ID,
          CommonChecks.ID_CHARACTERS_MAX);
    }
  }

  static void check(Checks checks, SettleLateResultRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    CommonChecks.taskId(checks, Path.ROOT, request.getTaskId());
  }

  public static void compensation(Checks checks, Path path, Compensation compensation) {
    CommonChecks.queue(checks, path, "queue", compensation.getQueue());
    work(
        checks,
        path,
        compensation.getPayload(),
        compensation.getLabelsList(),
        compensation.getPriority());
    if (compensation.hasRetry()) {
      QueueChecks.retry(checks, path.in("retry"), compensation.getRetry());
    }
    checks.range(
        path,
        "attempt_timeout_millis",
        compensation.getAttemptTimeoutMillis(),
        0,
        Integer.MAX_VALUE);
    CommonChecks.lease(checks, path, compensation.getLeaseMillis());
    checks.range(
        path, "hold_after_millis", compensation.getHoldAfterMillis(), 0, HOLD_AFTER_MILLIS_MAX);
  }

  private static void keys(Checks checks, Path path, String field, List<String> keys) {
    checks.countMax(path, field, keys.size(), KEYS_MAX);
    keys.forEach(key -> checks.nameOrEmpty(path, field, key, Characters.ID, KEY_CHARACTERS_MAX));
  }
}
