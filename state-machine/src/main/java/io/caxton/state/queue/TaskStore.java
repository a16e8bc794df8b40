package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.EndedTasks;
import io.caxton.state.order.TaskGlance;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.table.PackedTable;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The one way to change tasks: keeps table, indexes, counts and feed together. */
public final class TaskStore {
  /** A queue has so many, however many queues there are, so that claims mostly find messages. */
  private static final int OF_ONE_QUEUE_MIN = 16;

  /** Above it a new task waits packed, however few there are. */
  private static final long MESSAGE_BYTES_MAX = 16 << 20;

  /** Of a row that is not packed. */
  static final long NO_PLACE = -1;

  private final Replica replica;
  private final QueueStore queues;
  private final TaskIndex index;
  private final CompensationStore compensations;
  private final List<TaskFollower> followers = new ArrayList<>();
  private final int readyMessagesMax;
  private final Map<Fleet, TaskLoad> loads = new HashMap<>();
  private final TaskGlance glance = new TaskGlance();

  public TaskStore(Replica replica, QueueStore queues) {
    this.replica = replica;
    this.queues = queues;
    this.readyMessagesMax = replica.limits().readyMessagesMax();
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

  public TaskIndex index() {
    return index;
  }

  /** False, and nothing is changed, if its id is taken. */
  public boolean insert(QueueState queue, Task task) {
    if (isCold(queue, task)) {
      long place = queue.fleet().tasks().insertPacked(task.getId(), task);
      if (place < 0) {
        return false;
      }
      addCold(queue, task.getPriority(), task.getOrder(), place);
    } else {
      if (!queue.fleet().tasks().insert(task.getId(), task)) {
        return false;
      }
      index.add(queue, task, NO_PLACE);
      replica.feed().add(queue.fleet().name(), task);
    }
    countSubmitted(queue);
    tell(Task.getDefaultInstance(), task);
    return true;
  }

  /** The same for one that is {@link #isFarBack}. */
  public boolean insert(QueueState queue, BareTask task) {
    long place = queue.fleet().tasks().insertPacked(task.id(), task.row());
    if (place < 0) {
      return false;
    }
    addCold(queue, task.priority(), task.order(), place);
    countSubmitted(queue);
    return true;
  }

  private void countSubmitted(QueueState queue) {
    queues.settle(queue);
    queue.totals.submitted++;
  }

  /** Whether nobody will look soon at a new task of this priority. */
  public boolean isFarBack(QueueState queue, int priority) {
    return queue.ready.before(priority) >= readyMessages(queue.fleet())
        || queue.fleet().tasks().messageBytes() > MESSAGE_BYTES_MAX;
  }

  private boolean isCold(QueueState queue, Task task) {
    return isFarBack(queue, task.getPriority())
        && task.getState() == TaskState.TASK_STATE_PENDING
        && TaskIndex.isPlainReady(task)
        && task.getDeadlineWallMillis() == 0
        && task.getChargesCount() == 0
        && TaskIndex.expiryTick(task) == 0;
  }

  private void addCold(QueueState queue, int priority, long order, long place) {
    queue.pendingTasks++;
    queue.ready.add(priority, order, place);
    replica.fleets().touch(queue.fleet());
    queue.touch();
    replica.feed().add(queue.fleet().name(), queue.fleet().tasks().rowAt(place));
  }

  /** A pending task has another priority now, and the last order of all. */
  public void requeue(QueueState queue, Task before, Task after) {
    if (!isCold(queue, after)) {
      replace(queue, before, after);
      return;
    }
    long place = queue.fleet().tasks().replacePacked(after.getId(), after);
    index.remove(queue, before);
    addCold(queue, after.getPriority(), after.getOrder(), place);
  }

  /** Behind so many ready ones of its queue a new task waits packed: nobody looks at it soon. */
  private int readyMessages(Fleet fleet) {
    return Math.max(
        readyMessagesMax / Math.max(1, FleetQueues.of(fleet).size()),
        Math.min(readyMessagesMax, OF_ONE_QUEUE_MIN));
  }

  /** {@code before} must be what is stored. What follows of the change follows at once. */
  public void replace(QueueState queue, Task before, Task changed) {
    boolean ends = TaskPhase.isFinished(changed) && !TaskPhase.isFinished(before);
    Task after =
        ends
            ? compensations.seal(queue.fleet(), withoutProgress(changed))
            : asleepIfWaiting(changed);
    if (TaskPhase.isGranted(after) && !TaskPhase.isGranted(before)) {
      queue.spendRate(replica.progress().tick());
    }
    put(queue, before, after);
    tell(before, after);
    queue.totals.count(before, after);
    if (TaskPhase.isFinished(after)) {
      replica.output().add(new Effect.TaskEnded(queue.fleet().name(), after.getId()));
      // Two for one, so that a bound that was lowered is reached without a long command.
      for (int i = 0; i < 2 && hasTooManyEnded(queue); i++) {
        forgetOldest(queue);
      }
    }
    if ((before.getChargesCount() > 0 || !before.getRunId().isEmpty())
        && TaskPhase.isGranted(before)
        && !TaskPhase.isGranted(after)) {
      followers.forEach(follower -> follower.grantEnded(queue.fleet(), before));
    }
    if (ends) {
      compensations.follow(queue.fleet(), changed, after);
      ended(queue.fleet(), after);
    }
  }

  private Task asleepIfWaiting(Task task) {
    return task.getWaitsFor().isEmpty() || !TaskIndex.isReady(task)
        ? task
        : task.toBuilder().setNotBeforeTick(replica.progress().farTick()).build();
  }

  private void tell(Task before, Task after) {
    if (!after.getTraceparent().isEmpty()) {
      Progress now = replica.progress();
      replica.output().add(new Effect.TaskMoved(before, after, now.tick(), now.wallMillis()));
    }
  }

  private static Task withoutProgress(Task task) {
    return task.getProgress().isEmpty() ? task : task.toBuilder().clearProgress().build();
  }

  /** As {@link #replace}, where neither state nor order change: nothing is counted. */
  public void amend(QueueState queue, Task before, Task after) {
    if (before.getState() != after.getState() || before.getOrder() != after.getOrder()) {
      throw new IllegalStateException("more than amended: " + after.getId());
    }
    put(queue, before, after);
  }

  private void put(QueueState queue, Task before, Task after) {
    PackedTable<Task> tasks = queue.fleet().tasks();
    if (EndedTasks.isPacked(after)) {
      long place = tasks.replacePacked(after.getId(), after);
      index.replace(queue, before, after, place);
      replica.feed().add(queue.fleet().name(), tasks.rowAt(place));
    } else {
      tasks.replace(after.getId(), after);
      index.replace(queue, before, after, NO_PLACE);
      replica.feed().add(queue.fleet().name(), after);
    }
  }

  private static boolean hasTooManyEnded(QueueState queue) {
    return !queue.ended.isEmpty() && queue.nextForgottenAt() == 0;
  }

  /** Moves the end of a grant; neither feed nor counts see it. */
  public void extend(Fleet fleet, Task after) {
    TaskTimer timer = FleetTasks.of(fleet).at(after.getAgentId()).get(after.getId());
    if (timer == null) {
      throw new IllegalStateException("task does not run: " + after.getId());
    }
    replica.fleets().touch(fleet);
    fleet.tasks().replace(after.getId(), after);
    index.grants.set(timer, after.getLeaseUntilTick(), after.getOrder());
  }

  /** Removes a pending task for good. */
  void purge(QueueState queue, Task task) {
    index.remove(queue, task);
    queue.totals.purged++;
    drop(queue, task);
    replica.output().add(new Effect.TaskEnded(queue.fleet().name(), task.getId()));
    ended(queue.fleet(), task);
  }

  private void ended(Fleet fleet, Task task) {
    for (int i = 0; i < followers.size(); i++) {
      followers.get(i).taskEnded(fleet, task);
    }
  }

  /** A compensation is held, or is not any more. */
  public void holdChanged(Fleet fleet, Task compensation) {
    followers.forEach(follower -> follower.holdChanged(fleet, compensation));
  }

  /** Removes a dead letter for good. */
  public void forgetDead(QueueState queue, Task task) {
    index.remove(queue, task);
    drop(queue, task);
  }

  /** Forgets the ended task of the queue that is forgotten next. */
  public void forgetOldest(QueueState queue) {
    if (queue.ended.isDeadNext(queue.policy())) {
      forgetDead(queue, queue.ended.firstDead());
      return;
    }
    long order = queue.nextForgottenOrder();
    dropPacked(queue, order, queue.ended.removeFirstFinished());
  }

  /** Forgets an ended task before its time. */
  public void forgetEnded(QueueState queue, Task task) {
    if (EndedTasks.isPacked(task)) {
      dropPacked(queue, task.getOrder(), queue.ended.removeFinished(task.getOrder()));
    } else {
      forgetDead(queue, task);
    }
  }

  private void dropPacked(QueueState queue, long order, long place) {
    RowBytes bytes = queue.fleet().tasks().removeAt(place);
    if (glance.at(bytes.array(), bytes.from(), bytes.length()).order() != order) {
      throw new IllegalStateException("task is not the stored one: " + bytes.key());
    }
    queues.setRetention(queue);
    replica.fleets().touch(queue.fleet());
    queue.touch();
    queues.settle(queue);
    replica.feed().addRemoved(queue.fleet().name(), bytes);
  }

  private void drop(QueueState queue, Task task) {
    Task stored = queue.fleet().tasks().remove(task.getId());
    if (stored == null || stored.getOrder() != task.getOrder()) {
      throw new IllegalStateException("task is not the stored one: " + task.getId());
    }
    replica.fleets().touch(queue.fleet());
    queue.touch();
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
            .build();
    replace(queue, task, cancelled);
  }

  /**
   * Takes the tasks of a fleet while a snapshot is loaded, until {@link #rebuild}.
   *
   * @param names gives one string for equal ones
   */
  public TaskLoad load(Fleet fleet, UnaryOperator<String> names) {
    return loads.computeIfAbsent(fleet, unseen -> new TaskLoad(unseen, names));
  }

  /** The rows of the part are in a file now. It changes nothing that anybody can tell. */
  public void packed(PackPart part, PackSection section) {
    Fleet fleet = replica.fleets().get(part.fleet());
    if (fleet == null || !fleet.tasks().owns(part)) {
      return;
    }
    DiskSegment in = fleet.tasks().packed(part, section);
    Set<Integer> segments = new HashSet<>();
    part.segments().forEach(segment -> segments.add(segment.number()));
    for (QueueState queue : FleetQueues.of(fleet).all()) {
      queue.stored(segments::contains, in);
    }
  }

  /** After a load: builds the queues of the fleet, and what is derived from these tasks. */
  void rebuild(Fleet fleet) {
    QueueRebuild.fleet(queues, index, fleet, Optional.ofNullable(loads.remove(fleet)));
  }
}
