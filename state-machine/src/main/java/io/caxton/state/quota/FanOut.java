package io.caxton.state.quota;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.QueueState;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Detail;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewTask;
import io.caxton.v1.Refusal;
import io.caxton.v1.Task;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Slows down running work that creates tasks. The plain limit would deadlock a fleet whose quota is
 * taken up by parents that need children to finish. A parent is therefore held back only while the
 * child's queue alone has a whole quota of ready tasks, behind which the child would have to wait
 * anyway.
 */
public final class FanOut {
  private static final long RETRY_MILLIS_MIN = 500;
  private static final long RETRY_MILLIS_MAX = 30_000;

  /** Limits all parents that are held back to about a hundred replays per second. */
  private static final long RETRY_MILLIS_PER_TASK = 10;

  private FanOut() {}

  /**
   * A run that waits for no other child may always add to its own queue, which it may be blocking.
   */
  public static Optional<Refusal> check(Fleet fleet, String runId, List<NewTask> children) {
    return check(
        fleet,
        children,
        queue ->
            isIn(fleet, fleet.row(FleetTable.RUNS, runId).getSubject(), queue)
                && fleet
                    .table(FleetTable.EFFECTS)
                    .scan(HistoryKeys.waiting(runId).build())
                    .noneMatch(entry -> entry.getKind() == EntryKind.ENTRY_KIND_CHILD));
  }

  /** A commit may always replace the work that it finishes, and add to that work's own queue. */
  public static Optional<Refusal> check(Fleet fleet, CommitRequest commit) {
    if (!Demands.finishes(commit)
        || commit.getTasksCount() <= commit.getCompletionsCount() + commit.getAcksCount()) {
      return Optional.empty();
    }
    return check(
        fleet,
        commit.getTasksList(),
        queue ->
            commit.getCompletionsList().stream()
                .anyMatch(completion -> isIn(fleet, completion.getTaskId(), queue)));
  }

  private static Optional<Refusal> check(
      Fleet fleet, List<NewTask> tasks, Predicate<String> exempt) {
    long limit = Allowance.quotaOf(fleet).getWaitingTasks();
    if (limit == 0) {
      return Optional.empty();
    }
    return tasks.stream()
        .map(task -> QueueDefaults.nameOf(task.getQueue()))
        .distinct()
        .map(FleetQueues.of(fleet)::get)
        .filter(queue -> queue != null && queue.readyTasks() >= limit && !exempt.test(queue.name()))
        .findFirst()
        .map(queue -> refusal(queue, limit, tasks.size()));
  }

  private static boolean isIn(Fleet fleet, String taskId, String queue) {
    Task task = fleet.tasks().get(taskId);
    return task != null && task.getQueue().equals(queue);
  }

  private static Refusal refusal(QueueState queue, long limit, int added) {
    long usage = FleetQueues.of(queue.fleet()).pendingTasks();
    long millis =
        Math.min(
            RETRY_MILLIS_MAX,
            RETRY_MILLIS_MIN + (usage - queue.readyTasks()) * RETRY_MILLIS_PER_TASK);
    Refusal refusal =
        Allowance.refusal(
            queue.fleet().name(),
            "waiting_tasks",
            usage,
            limit,
            added,
            "Retry when queue \"" + queue.name() + "\" is shorter");
    // Details are sorted by key.
    return refusal.toBuilder()
        .addDetails(
            refusal.getDetailsCount() - 1,
            Detail.newBuilder().setKey("retry_millis").setValue(Long.toString(millis)))
        .build();
  }
}
