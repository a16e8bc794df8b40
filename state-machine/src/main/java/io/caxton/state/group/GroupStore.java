package io.caxton.state.group;

import com.google.protobuf.ByteString;
import io.caxton.state.conversation.OutcomeMail;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.Lineages;
import io.caxton.state.queue.TaskFollower;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.DiskTable;
import io.caxton.state.task.PlannedSubmits;
import io.caxton.state.task.SubmitTasks;
import io.caxton.state.wait.Waits;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.GroupState;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewTask;
import io.caxton.v1.Performative;
import io.caxton.v1.Refusal;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskGroupOrBuilder;
import io.caxton.v1.TaskOutcome;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Passes the outcome of each task on, in the command that ends it: to an agent, and to its group.
 */
public final class GroupStore implements TaskFollower {
  private static final long RETENTION_MILLIS = 3_600_000;
  private static final long ERASURE_LOOK_MILLIS = 200;

  private final Replica replica;
  private final TaskStore tasks;
  private final SubmitTasks submits;
  private final Waits waits;
  private final OutcomeMail mail;
  final IndexedRows<TaskGroup> rows;

  public GroupStore(
      Replica replica, TaskStore tasks, SubmitTasks submits, Waits waits, OutcomeMail mail) {
    this.replica = replica;
    this.tasks = tasks;
    this.submits = submits;
    this.waits = waits;
    this.mail = mail;
    rows = new IndexedRows<>(replica, FleetTable.GROUPS, TaskGroup::getId);
    replica.backlog().on(StoredJob.Kind.KIND_CLOSE_GROUP, this::closeLate);
  }

  /** The ids of its tasks. */
  public static List<String> members(TaskGroupOrBuilder group) {
    return IntStream.range(0, group.getSize()).mapToObj(i -> group.getId() + '/' + i).toList();
  }

  public static boolean isOpen(TaskGroup group) {
    return group.getState() == GroupState.GROUP_STATE_OPEN;
  }

  /** Null if there is none. */
  public TaskGroup get(Fleet fleet, String id) {
    return rows.get(fleet, id);
  }

  /** One with a free id and who asks; nothing is changed if it is refused. */
  public Optional<Refusal> submit(Fleet fleet, TaskGroup.Builder group, NewGroup asked) {
    List<NewTask> named = new ArrayList<>();
    PlannedSubmits planned = new PlannedSubmits();
    for (String id : members(group.setSize(asked.getTasksCount()))) {
      NewTask task = asked.getTasks(named.size()).toBuilder().setId(id).build();
      Optional<Refusal> refusal =
          fleet.tasks().contains(id)
              ? Optional.of(Refusals.taken("task", id))
              : submits.check(fleet, task, planned);
      if (refusal.isPresent()) {
        return refusal;
      }
      named.add(task);
    }
    if (replica.progress().recordsHistory() && !group.getRunId().isEmpty()) {
      group
          .setBegunPosition(replica.progress().position())
          .setBegunWallMillis(replica.progress().wallMillis());
    }
    int needed = asked.getNeeded() == 0 ? named.size() : asked.getNeeded();
    rows.put(
        fleet,
        group
            .setState(GroupState.GROUP_STATE_OPEN)
            .setNeeded(asked.getCollect() ? 0 : needed)
            .setOrder(replica.progress().nextOrder())
            .build());
    StoredRun parent = fleet.table(FleetTable.RUNS).get(group.getRunId());
    long origin = parent == null ? 0 : replica.progress().origin(parent.getOriginWallMillis());
    for (int i = 0; i < named.size(); i++) {
      submits.submitLinked(
          fleet, named.get(i), i, row -> row.setGroupId(group.getId()).setOriginWallMillis(origin));
    }
    return Optional.empty();
  }

  @Override
  public void taskEnded(Fleet fleet, Task task) {
    if (!task.getOutcomeTo().isEmpty() || !task.getGroupId().isEmpty()) {
      replica.afterwards(() -> passOn(fleet, task));
    }
  }

  private void passOn(Fleet fleet, Task task) {
    TaskOutcome outcome = outcome(task);
    Performative how =
        switch (outcome.getState()) {
          case TASK_STATE_COMPLETED -> Performative.PERFORMATIVE_INFORM;
          case TASK_STATE_DEAD -> Performative.PERFORMATIVE_FAILURE;
          default -> Performative.PERFORMATIVE_CANCEL;
        };
    mail.send(fleet, task.getOutcomeTo(), how, task.getId(), body(outcome));
    TaskGroup group = get(fleet, task.getGroupId());
    if (group != null) {
      count(fleet, group, outcome, Long.toHexString(Lineages.identity(task)));
    }
  }

  public static TaskOutcome outcome(Task task) {
    TaskOutcome.Builder outcome =
        TaskOutcome.newBuilder()
            .setTaskId(task.getId())
            .setState(TaskPhase.isFinished(task) ? task.getState() : TaskState.TASK_STATE_CANCELLED)
            .setResult(task.getResult());
    if (task.getState() == TaskState.TASK_STATE_DEAD) {
      FailedAttempt last = task.getFailuresList().getLast();
      outcome.setFailure(last.getMessage().isEmpty() ? last.getCause() : last.getMessage());
    }
    return outcome.build();
  }

  private static ByteString body(TaskOutcome outcome) {
    return outcome.getFailure().isEmpty() ? outcome.getResult() : outcome.getFailureBytes();
  }

  private void count(Fleet fleet, TaskGroup before, TaskOutcome outcome, String tombstone) {
    fleet.table(FleetTable.GROUP_OUTCOMES).put(outcome.getTaskId(), outcome);
    TaskGroup.Builder group =
        outcome.getState() == TaskState.TASK_STATE_COMPLETED
            ? before.toBuilder().setCompleted(before.getCompleted() + 1)
            : before.toBuilder().setFailed(before.getFailed() + 1);
    if (isOpen(before)
        && (hasSucceeded(group) || group.getSize() - group.getFailed() < group.getNeeded())
        && !replica.backlog().has(fleet, StoredJob.Kind.KIND_CLOSE_GROUP, group.getId())) {
      if (hasUnfinished(group) && isBeingErased(fleet, tombstone)) {
        closeAfterErasure(fleet, group.getId(), tombstone);
      } else if (replica.work().isExhausted()) {
        replica
            .backlog()
            .add(fleet, StoredJob.Kind.KIND_CLOSE_GROUP, group.getId(), outcome.getTaskId());
      } else {
        close(fleet, group, outcome);
      }
    }
    rows.put(fleet, group.build());
  }

  private static boolean hasSucceeded(TaskGroupOrBuilder group) {
    return group.getNeeded() == 0
        ? !hasUnfinished(group)
        : group.getCompleted() >= group.getNeeded();
  }

  private static boolean hasUnfinished(TaskGroupOrBuilder group) {
    return group.getCompleted() + group.getFailed() != group.getSize();
  }

  private boolean isBeingErased(Fleet fleet, String tombstone) {
    return replica.backlog().has(fleet, StoredJob.Kind.KIND_ERASED_TASK, tombstone);
  }

  /**
   * Cancelling the other members now would start their cleanups and hide them from the erasure's
   * later pages.
   */
  private void closeAfterErasure(Fleet fleet, String groupId, String tombstone) {
    replica
        .backlog()
        .add(fleet, StoredJob.Kind.KIND_CLOSE_GROUP, groupId, tombstone, ERASURE_LOOK_MILLIS);
  }

  /** The cursor is the id of the deciding member, or its tombstone. */
  private void closeLate(Fleet fleet, String groupId, String cursor) {
    TaskGroup stored = get(fleet, groupId);
    if (stored != null && isBeingErased(fleet, cursor)) {
      closeAfterErasure(fleet, groupId, cursor);
      return;
    }
    TaskOutcome deciding =
        cursor.startsWith(groupId + '/')
            ? replica.work().read(fleet.table(FleetTable.GROUP_OUTCOMES).get(cursor))
            : TaskOutcome.getDefaultInstance();
    if (stored != null && deciding != null) {
      TaskGroup.Builder group = stored.toBuilder();
      close(fleet, group, deciding);
      rows.put(fleet, group.build());
    }
  }

  private void close(Fleet fleet, TaskGroup.Builder group, TaskOutcome deciding) {
    boolean succeeded = hasSucceeded(group);
    group
        .setState(succeeded ? GroupState.GROUP_STATE_SUCCEEDED : GroupState.GROUP_STATE_FAILED)
        .setOutcomeMessage(
            mail.send(
                fleet,
                group.getOutcomeTo(),
                succeeded ? Performative.PERFORMATIVE_INFORM : Performative.PERFORMATIVE_FAILURE,
                group.getId(),
                body(deciding)))
        .setDueWallMillis(
            group.getRunId().isEmpty() ? replica.progress().wallMillis() + RETENTION_MILLIS : 0);
    if (replica.progress().hasSafeguards() && !group.getOutcomeMessage().isEmpty()) {
      group.setDecidedBy(deciding.getTaskId());
    }
    if (group.getBegunWallMillis() != 0) {
      group.setEndedWallMillis(replica.progress().wallMillis());
    }
    cancelRest(fleet, group);
    waits.wake(fleet, "group " + group.getId());
  }

  private void cancelRest(Fleet fleet, TaskGroupOrBuilder group) {
    if (!hasUnfinished(group)) {
      return;
    }
    StoredRun run = fleet.table(FleetTable.RUNS).get(group.getRunId());
    if (run != null && run.getErased()) {
      return; // A cancellation would start the cleanups of members that are about to be erased.
    }
    for (String id : members(group)) {
      Task task =
          fleet.table(FleetTable.GROUP_OUTCOMES).contains(id) ? null : fleet.tasks().get(id);
      if (task != null && !TaskPhase.isFinished(task) && task.getGroupId().equals(group.getId())) {
        tasks.cancel(FleetQueues.of(fleet).get(task.getQueue()), task);
      }
    }
  }

  /** The run has ended: what it has handed out is not needed any more. */
  public void withdraw(Fleet fleet, String runId) {
    for (TaskGroup group : rows.scan(fleet, RowKeys.ownedBy(runId)).toList()) {
      if (replica.work().isExhausted()) {
        return;
      }
      cancelRest(fleet, replica.work().read(group));
      if (!replica.progress().recordsHistory()) {
        forget(fleet, group);
      }
    }
  }

  /** Deletes the groups that were kept as part of a run's history, up to the work limit. */
  public void deleteAll(Fleet fleet, String runId) {
    ofRun(fleet, runId)
        .takeWhile(group -> !replica.work().isExhausted())
        .forEach(group -> forget(fleet, group));
  }

  /** Copies a finished group and its outcomes into a fork. */
  public void copy(Fleet fleet, TaskGroup finished, String runId) {
    String id = runId + finished.getId().substring(finished.getRunId().length());
    if (get(fleet, id) != null) {
      return;
    }
    rows.put(
        fleet,
        finished.toBuilder()
            .setId(id)
            .setRunId(runId)
            .setOrder(replica.progress().nextOrder())
            .build());
    DiskTable<TaskOutcome> outcomes = fleet.table(FleetTable.GROUP_OUTCOMES);
    for (int i = 0; i < finished.getSize(); i++) {
      outcomes.put(id + '/' + i, outcomes.get(finished.getId() + '/' + i));
    }
  }

  void due(Fleet fleet, TaskGroup group) {
    if (fleet.inbox().contains(group.getOutcomeMessage())) {
      rows.put(
          fleet,
          group.toBuilder()
              .setDueWallMillis(replica.progress().wallMillis() + RETENTION_MILLIS)
              .build());
    } else {
      forget(fleet, group);
    }
  }

  private void forget(Fleet fleet, TaskGroup group) {
    rows.remove(fleet, group);
    for (String id : members(group)) {
      fleet.table(FleetTable.GROUP_OUTCOMES).remove(id);
      replica.work().count(0);
    }
  }

  public Stream<TaskGroup> ofRun(Fleet fleet, String runId) {
    return rows.scan(fleet, RowKeys.ownedBy(runId));
  }
}
