package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.order.EndedTasks;
import io.caxton.state.order.FairTurns;
import io.caxton.state.order.KeyLanes;
import io.caxton.state.order.QueuePolicy;
import io.caxton.state.order.ReadyTasks;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TokenBucket;
import io.caxton.state.order.VersionedCapability;
import io.caxton.state.replica.Progress;
import io.caxton.state.time.Timer;
import io.caxton.v1.Queue;
import io.caxton.v1.Task;
import java.util.Set;

/**
 * One queue: its policy, its totals, and its tasks in order. As a timer it is due when its oldest
 * ended task is to be forgotten.
 *
 * <p>The totals change with every command, so the stored Queue message is made only at a freeze.
 */
public final class QueueState extends Timer {
  private final Fleet fleet;
  private final FleetQueues owner;
  private final String name;
  private QueuePolicy policy;
  // Null without a rate.
  private TokenBucket bucket;
  private final QueueGate gate = new QueueGate(this);

  final QueueTotals totals;
  final WorkerVersions versions;
  final ReadyTasks ready;
  final KeyLanes lanes;
  final FairTurns fair;
  final EndedTasks ended;

  long pendingTasks;
  long runningTasks;
  // Of the pending ones: compensations, and those of them that wait to be resolved.
  long undoingTasks;
  long heldTasks;
  long delayedTasks;
  long pausedTasks;
  // The last command that told that this queue is ready: once a command is enough.
  long readyToldPosition;
  // Kept by QueueStore, as stored: what idle_since_tick of a queue says.
  boolean idle;
  long idleSinceTick;
  private boolean touched;

  QueueState(Fleet fleet, FleetQueues owner, Queue stored, Progress progress) {
    this.fleet = fleet;
    this.owner = owner;
    this.name = stored.getName();
    policy = new QueuePolicy(stored);
    bucket = TokenBucket.stored(stored);
    totals = new QueueTotals(stored);
    versions = new WorkerVersions(stored);
    pausedTasks = stored.getPausedTasks();
    idleSinceTick = stored.getIdleSinceTick();
    pendingTasks = stored.getPendingTasks();
    heldTasks = stored.getHeldTasks();
    delayedTasks = stored.getDelayedTasks();
    fair = new FairTurns(fleet.tasks(), fleet.table(FleetTable.TURNS), name, progress::nextOrder);
    fair.setRunningMax(policy.runningMaxPerKey());
    ready = new ReadyTasks(fleet.tasks(), name, fair);
    lanes = new KeyLanes(fleet.tasks(), ready, stored.getBlockedTasks());
    ended =
        new EndedTasks(
            fleet.tasks(),
            name,
            stored.getRetainedTasks() + stored.getDeadTasks(),
            progress::keepsFailedWork);
    touch();
  }

  public Fleet fleet() {
    return fleet;
  }

  public String name() {
    return name;
  }

  public WorkerVersions versions() {
    return versions;
  }

  /** Whether the task is a durable run, even if it has recorded nothing yet. */
  public boolean isRun(Task task) {
    return !task.getRunId().isEmpty() || !task.getParentRunId().isEmpty() || !versions.isEmpty();
  }

  public QueuePolicy policy() {
    return policy;
  }

  /** Takes the defaults and the revision of it; not its totals, nor how it is steered. */
  void put(Queue defaults, long tick) {
    setPolicy(policy.withDefaults(defaults), tick);
  }

  void steer(boolean paused, boolean draining, long revision, long tick) {
    Queue.Builder row = policy.toQueue();
    setPolicy(
        new QueuePolicy(row.setPaused(paused).setDraining(draining).setRevision(revision).build()),
        tick);
  }

  private void setPolicy(QueuePolicy changed, long tick) {
    policy = changed;
    fair.setRunningMax(policy.runningMaxPerKey());
    bucket = policy.bucket(bucket, tick);
    touch();
  }

  long pendingTasks() {
    return pendingTasks;
  }

  /** Nothing is in it, and nobody has said how it is to be. */
  boolean isIdle() {
    return pendingTasks == 0
        && runningTasks == 0
        && ended.isEmpty()
        && policy.isBuiltIn()
        && !versions.hasWorkers();
  }

  /** Pending tasks that must complete. */
  long undoingTasks() {
    return undoingTasks;
  }

  public long readyTasks() {
    return pendingTasks - heldTasks - delayedTasks - lanes.blockedTasks();
  }

  public long unfinishedTasks() {
    return pendingTasks + runningTasks;
  }

  /** Ended ones that are no dead letters. */
  int retainedTasks() {
    return ended.finished();
  }

  int deadTasks() {
    return ended.dead();
  }

  /** All that have ended and are kept. */
  int endedTasks() {
    return ended.finished() + ended.dead();
  }

  /** Whether its policy lets it grant a task now, if it has one. */
  public boolean isOpen(Progress now) {
    return !policy.isPaused()
        && !now.holdsBack(policy.criticality())
        && runningTasks < policy.runningMax()
        && (bucket == null || bucket.hasOne(now.tick()));
  }

  /** Whether there is a ready task that asks for this capability; "" for one that asks for none. */
  public boolean hasReady(String capability) {
    return ready.has(capability);
  }

  /** See {@link ReadyTasks#headSubmittedWallMillis}. */
  public long headSubmittedWallMillis() {
    return ready.headSubmittedWallMillis();
  }

  /** Whether what an agent can do matters to what it is granted. */
  public boolean asksForCapabilities() {
    return ready.hasSpecial();
  }

  /** What an agent of these capabilities is granted next, or null. */
  public Task firstReady(Set<String> capabilities, String version) {
    return versions.startsRuns(version)
        ? ready.first(capabilities)
        : ready.firstPinned(capabilities);
  }

  /**
   * Whether only its place in line, among tasks of its priority, keeps a claim from this ready
   * task.
   */
  public boolean mayGrantNext(Task task, Set<String> capabilities) {
    Task first =
        task.getVersion().isEmpty()
            ? ready.first(capabilities)
            : firstReady(capabilities, task.getVersion());
    return first != null
        && first.getPriority() == task.getPriority()
        && (VersionedCapability.of(task).isEmpty()
            || capabilities.contains(VersionedCapability.of(task)))
        && !lanes.isBlocked(task)
        && !fair.isAtLimit(task.getFairnessKey());
  }

  /** See {@link ReadyTasks#endTurn}. */
  public void endTurn(Task task) {
    ready.endTurn(task);
  }

  /** The pending task that is purged next; there must be one. */
  Task firstPending() {
    if (!ready.isEmpty()) {
      return ready.any();
    }
    char index = lanes.blockedTasks() > 0 ? TaskKeys.BLOCKED : TaskKeys.DELAYED;
    return fleet.tasks().first(TaskKeys.inQueue(index, name).build());
  }

  /** A task was granted. */
  void spendRate(long tick) {
    if (bucket != null) {
      bucket.spend(tick);
    }
  }

  /** The gate is due: what waits for the rate is granted from now on. */
  void refill(long tick) {
    bucket.refill(tick);
    touch();
  }

  /** When the rate alone allows the next grant; 0 if it is not the rate that it waits for. */
  long waitsForRateUntil() {
    return bucket != null
            && bucket.isEmpty()
            && !ready.isEmpty()
            && !policy.isPaused()
            && runningTasks < policy.runningMax()
        ? bucket.nextTick()
        : 0;
  }

  QueueGate gate() {
    return gate;
  }

  /** Those that died after the one of this order, the oldest death first. */
  public Iterable<Task> deadAfter(long order) {
    return ended.deadAfter(order);
  }

  public boolean hasDeadLetter(Task task) {
    return ended.hasDead(task.getOrder());
  }

  /** The order of the ended task that is forgotten next; there must be one. */
  long nextForgottenOrder() {
    return ended.nextOrder(policy);
  }

  /** The tick from which it is forgotten; 0 if there are too many of its kind. */
  long nextForgottenAt() {
    return ended.nextForgottenAt(policy);
  }

  /** Counts the task that expires next, if it is failed work. */
  void countExpiry(Progress progress) {
    if (!progress.keepsFailedWork()) {
      return;
    }
    if (ended.isDeadNext(policy)) {
      totals.discarded++;
      progress.countDiscard(total -> total.setTasks(total.getTasks() + 1));
    } else if (ended.isFirstFinishedCompensated()) {
      progress.countDiscard(total -> total.setCompensated(total.getCompensated() + 1));
    }
  }

  void touch() {
    if (!touched) {
      touched = true;
      owner.touched().add(this);
    }
  }

  /** The queue as it is now, to be stored. */
  Queue toQueue() {
    Queue.Builder queue = policy.toQueue();
    totals.into(queue);
    if (bucket != null) {
      bucket.into(queue);
    }

    return queue
        .setPendingTasks(pendingTasks)
        .setRunningTasks(runningTasks)
        .setRetainedTasks(retainedTasks())
        .setHeldTasks(heldTasks)
        .setPausedTasks(pausedTasks)
        .addAllVersions(versions.all())
        .setDeadTasks(ended.dead())
        .setReadyTasks(readyTasks())
        .setDelayedTasks(delayedTasks)
        .setBlockedTasks(lanes.blockedTasks())
        .setIdleSinceTick(idleSinceTick)
        .build();
  }

  void settle() {
    touched = false;
  }

  /** Stores it, unless it was forgotten. */
  void flush() {
    settle();
    if (owner.get(name) == this) {
      fleet.queues().put(name, toQueue());
    }
  }
}
