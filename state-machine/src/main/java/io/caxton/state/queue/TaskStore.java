package io.caxton.state.queue;

import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The one way to change tasks: keeps table, indexes, counts and feed together. */
public final class TaskStore {

  private final Replica replica;
  private final QueueStore queues;
  private final TaskIndex index;
  private final CompensationStore compensations;
  private final List<TaskFollower> followers = new ArrayList<>();

  public TaskStore(Replica replica, QueueStore queues) {
    this.replica = replica;
    this.queues = queues;

    this.index = new TaskIndex(replica, queues);
    this.compensations = new CompensationStore(replica, queues, this);
  }

  /**
   * From here on it hears of tasks, after those that were added before: the order is part of the
   * state.
   */
  public void follow(TaskFollower follower) {
    followers.add(follower);
  }

  public List<TaskFollower> followers() {
    return followers;
  }

  public CompensationStore compensations() {
    return compensations;
  }

  public QueueStore queues() {
    return queues;
  }

  public TaskIndex index() {
    return index;
  }

  /**
   * The stored row, or null. It counts toward the work limit and has no large {@link TaskContent}.
   */
  public Task read(Fleet fleet, String id) {
    return replica.work().read(fleet.tasks().get(id));
  }

  /** False, and nothing is changed, if its id is taken. */
  public boolean insert(QueueState queue, Task task) {
    if (queue.fleet().tasks().contains(task.getId())) {
      return false;
    }
    writeNew(queue, DeclaredOptions.apply(replica.progress(), queue, task).orElse(task));
    countSubmitted(queue);
    tell(Task.getDefaultInstance(), task);
    return true;
  }

  /** The same for one that is {@link #isFarBack}. */
  public boolean insert(QueueState queue, BareTask task) {
    Fleet fleet = queue.fleet();
    if (fleet.tasks().contains(task.id())) {
      return false;
    }
    byte[] key = TaskKeys.plain(queue.name(), task.priority()).number(task.order()).build();
    byte[] row = task.row();
    replica.feed().add(fleet.name(), fleet.tasks().putEncoded(task.id(), row, List.of(key)));
    // As for any other task, because replicas differ in which tasks are far back.
    replica.work().add(row.length);
    queue.pendingTasks++;
    replica.fleets().touch(fleet);
    queue.touch();
    queues.tell(queue, "");
    queues.settleGate(queue);
    countSubmitted(queue);
    return true;
  }

  /**
   * For a task that was submitted before its function had a worker. Returns whether it has changed.
   */
  public boolean applyDeclaredOptions(QueueState queue, Task task) {
    Optional<Task> declared = DeclaredOptions.apply(replica.progress(), queue, task);
    if (declared.isPresent()) {
      // A single write cannot change the ordering key.
      index.write(queue, task, null);
      leaveCaps(queue.fleet(), task);
      writeNew(
          queue,
          task.getOrderingKey().equals(declared.get().getOrderingKey())
              ? declared.get()
              : behindHolder(queue, declared.get()));
    }
    return declared.isPresent();
  }

  /**
   * A later task may already have started under the key. The run's id must not depend on the new
   * place in line.
   */
  private Task behindHolder(QueueState queue, Task task) {
    Task holder = queue.fleet().tasks().first(TaskKeys.lane(task).build());
    Task.Builder placed = task.toBuilder().setOriginWallMillis(TaskMaker.origin(task));
    if (holder != null
        && holder.getAttempt() > 0
        && holder.getSubmittedPosition() >= task.getSubmittedPosition()) {
      placed
          .setSubmittedPosition(holder.getSubmittedPosition())
          .setSubmittedIndex(Math.max(task.getSubmittedIndex(), holder.getSubmittedIndex() + 1));
    }
    return placed.build();
  }

  private void writeNew(QueueState queue, Task task) {
    Task row = task;
    for (int i = 0; i < followers.size() && task.getCapsCount() > 0; i++) {
      row = followers.get(i).joinCaps(queue.fleet(), row);
    }
    index.write(queue, null, row);
  }

  private void leaveCaps(Fleet fleet, Task task) {
    if (task.getCapsCount() > 0) {
      followers.forEach(follower -> follower.leaveCaps(fleet, task));
    }
  }

  private void countSubmitted(QueueState queue) {
    queues.settle(queue);
    queue.totals.submitted++;
  }

  /** Whether a task that joins the queue now is unlikely to be read soon. */
  public boolean isFarBack(QueueState queue) {
    return index.isFarBack(queue);
  }

  /** {@code before} must be what is stored. What follows of the change follows at once. */
  public void replace(QueueState queue, Task before, Task changed) {
    boolean ends = TaskPhase.isFinished(changed) && !TaskPhase.isFinished(before);
    Task after =
        ends
            ? compensations.seal(queue.fleet(), withoutProgress(changed))
            : asleepIfWaiting(changed);
    if (queue.policy().keepsPayload() && TaskPhase.isFinished(after)) {
      after = after.toBuilder().setPayload(before.getPayload()).build();
    }
    if (TaskPhase.isGranted(after) && !TaskPhase.isGranted(before)) {
      queue.spendRate(replica.progress().tick());
    }
    index.write(queue, before, after);
    // The task's row may be deleted below, before its compensation is submitted.
    Task undone =
        ends && !after.getCompensationTaskId().isEmpty()
            ? TaskContent.COMPENSATION.attach(queue.fleet(), changed)
            : changed;
    tell(before, after);
    queue.totals.count(before, after);
    TaskMeasures.changed(replica, queue, before, after);
    if (TaskPhase.isFinished(after)) {
      replica.output().add(new Effect.TaskEnded(queue.fleet().name(), after.getId()));
      deleteUnusedContent(queue, after);
      // Two for one, so that a bound that was lowered is reached without a long command.
      for (int i = 0; i < 2 && hasTooManyEnded(queue) && !replica.work().isExhausted(); i++) {
        expireOldest(queue);
      }
    }
    if ((before.getChargesCount() > 0 || !before.getRunId().isEmpty())
        && TaskPhase.isGranted(before)
        && !TaskPhase.isGranted(after)) {
      followers.forEach(follower -> follower.grantEnded(queue.fleet(), before));
    }
    if (ends) {
      compensations.follow(queue.fleet(), undone, after);
      ended(queue.fleet(), after);
    }
  }

  private static void deleteUnusedContent(QueueState queue, Task finished) {
    boolean isDead =
        finished.getState() == TaskState.TASK_STATE_DEAD && finished.getRedrivenTo().isEmpty();
    if (!isDead && !queue.policy().keepsPayload()) {
      TaskContent.PAYLOAD.delete(queue.fleet(), finished.getId());
    }
    if (!finished.hasCompensation()) {
      TaskContent.COMPENSATION.delete(queue.fleet(), finished.getId());
    }
  }

  private static void deleteContent(Fleet fleet, String taskId) {
    TaskContent.ALL.forEach(content -> content.delete(fleet, taskId));
  }

  /** Ends many tasks faster than one at a time. The changes must not include a sweep. */
  public void batch(Runnable changes) {
    queues.batch(changes);
  }

  private Task asleepIfWaiting(Task task) {
    return task.getWaitsFor().isEmpty() || !TaskPhase.isReady(task)
        ? task
        : task.toBuilder().setNotBeforeTick(replica.progress().farTick()).build();
  }

  private void tell(Task before, Task after) {
    if (!after.getTraceparent().isEmpty()) {
      Progress now = replica.progress();
      replica
          .output()
          .add(
              new Effect.TaskMoved(
                  Feed.strip(before), Feed.strip(after), now.tick(), now.wallMillis()));
    }
  }

  private static Task withoutProgress(Task task) {
    return task.getProgress().isEmpty() && !task.hasPause() && !task.hasSuspicion()
        ? task
        : task.toBuilder().clearProgress().clearPause().clearSuspicion().build();
  }

  /** As {@link #replace}, where neither state nor order change: nothing is counted. */
  public void amend(QueueState queue, Task before, Task after) {
    if (before.getState() != after.getState() || before.getOrder() != after.getOrder()) {
      throw new IllegalStateException("more than amended: " + after.getId());
    }
    index.write(queue, before, after);
  }

  private static boolean hasTooManyEnded(QueueState queue) {
    return queue.ended.hasTooMany(queue.policy());
  }

  /** Moves the end of a grant; neither feed nor counts see it. */
  public void extend(Fleet fleet, Task after) {
    TaskTimer timer = FleetTasks.of(fleet).at(after.getAgentId()).get(after.getId());
    if (timer == null) {
      throw new IllegalStateException("task does not run: " + after.getId());
    }
    replica.fleets().touch(fleet);
    fleet.tasks().put(after.getId(), after);
    index.grants.set(timer, after.getLeaseUntilTick(), after.getOrder());
  }

  /** Removes a pending task for good. */
  void purge(QueueState queue, Task task) {

    queue.totals.purged++;
    drop(queue, task);
    replica.output().add(new Effect.TaskEnded(queue.fleet().name(), task.getId()));
    ended(queue.fleet(), task);
  }

  private void ended(Fleet fleet, Task whole) {
    // Consequences keep the task on the heap until the end of the command.
    Task task =
        whole.getSerializedSize() <= TaskContent.INLINE_BYTES_MAX
            ? whole
            : Feed.strip(whole).toBuilder().setResult(whole.getResult()).build();
    for (int i = 0; i < followers.size(); i++) {
      followers.get(i).taskEnded(fleet, task);
    }
  }

  /** A compensation is held, or is not any more. */
  public void holdChanged(Fleet fleet, Task compensation) {
    followers.forEach(follower -> follower.holdChanged(fleet, compensation));
  }

  /** Removes a finished task or a dead letter permanently. */
  public void forgetEnded(QueueState queue, Task task) {
    drop(queue, task);
    deleted(queue.fleet(), task);
  }

  private void deleted(Fleet fleet, Task task) {
    followers.forEach(follower -> follower.taskDeleted(fleet, task));
  }

  /** Deletes the next task because of a retention limit, and counts it if it had failed. */
  public void expireOldest(QueueState queue) {
    Progress now = replica.progress();
    if (now.hasSafeguards() && queue.ended.isDeadNext(queue.policy()) && !hasTooManyEnded(queue)) {
      Task dead = queue.ended.firstDead();
      if (hasPausedAncestor(queue.fleet(), dead)) {
        index.write(
            queue,
            dead,
            dead.toBuilder()
                .setFinishedTick(now.tick())
                .setOrder(now.nextOrder())
                .setRevision(now.position())
                .build());
        return;
      }
    }
    queue.countExpiry(now);
    forgetOldest(queue);
  }

  /** A paused run does not expire, and its resume needs its failed descendants. */
  private boolean hasPausedAncestor(Fleet fleet, Task dead) {
    Task task = dead;
    while (task != null && !task.hasPause() && task.getReportedToParent()) {
      StoredRun parent = fleet.table(FleetTable.RUNS).get(task.getParentRunId());
      task = parent == null ? null : read(fleet, parent.getSubject());
      if (task != null && !task.getRunId().equals(parent.getId())) {
        return false;
      }
    }
    return task != null && task.hasPause();
  }

  /** Forgets the ended task of the queue that is forgotten next. */
  void forgetOldest(QueueState queue) {
    if (queue.ended.isDeadNext(queue.policy())) {
      forgetEnded(queue, queue.ended.firstDead());
      return;
    }
    RowBytes bytes = queue.ended.removeFirstFinished();
    replica.work().count(bytes.length());
    deleteContent(queue.fleet(), bytes.key());
    queues.setRetention(queue);
    replica.fleets().touch(queue.fleet());
    queue.touch();
    queues.settle(queue);
    replica.feed().addRemoved(queue.fleet().name(), bytes);
    if (!queue.fleet().table(FleetTable.RUNS).isEmpty()
        || !queue.fleet().table(FleetTable.BUDGETS).isEmpty()) {
      Task task = bytes.parse(Task.parser());
      leaveCaps(queue.fleet(), task);
      deleted(queue.fleet(), task);
    }
  }

  private void drop(QueueState queue, Task task) {
    index.write(queue, task, null);
    deleteContent(queue.fleet(), task.getId());
    leaveCaps(queue.fleet(), task);
    queues.settle(queue);
    replica.feed().addRemoved(queue.fleet().name(), task);
  }

  /** One that has not ended and is no compensation. */
  public void cancel(QueueState queue, Task task) {
    Progress now = replica.progress();
    Task cancelled =
        task.toBuilder()
            .setState(TaskState.TASK_STATE_CANCELLED)
            .clearPayload()
            .clearParked()
            .setLeaseUntilTick(0)
            .setNotBeforeTick(0)
            .setOrder(now.nextOrder())
            .setRevision(now.position())
            .setFinishedTick(now.tick())
            .setFinishedWallMillis(now.finishedWallMillis())
            .build();
    replace(queue, task, cancelled);
    if (TaskPhase.isGranted(task)) {
      replica
          .output()
          .add(
              new Effect.GrantCancelled(
                  queue.fleet().name(),
                  task.getAgentId(),
                  task.getAgentEpoch(),
                  task.getId(),
                  task.getFence()));
    }
  }

  /** After a load: builds the queues of the fleet, and what is derived from these tasks. */
  void rebuild(Fleet fleet) {
    QueueRebuild.fleet(queues, index, fleet, replica.progress());
  }
}
