package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.EndedTasks;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.LateResults;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;

/**
 * Where each task is found: ready, delayed, blocked, running, ended; and when it is due.
 *
 * <p>All of it depends on the stored messages of the tasks alone, so what is built from the tables
 * at a load equals what is live.
 */
public final class TaskIndex {
  private final Replica replica;
  private final QueueStore queues;

  /** By the tick at which the grant ends; tie: the task's order. */
  public final TimerHeap<TaskTimer> grants;

  /** By the tick before which the task is not granted; tie: the task's order. */
  public final TimerHeap<TaskTimer> delays;

  /** Pending tasks by the tick by which they must have started or ended; tie: the task's order. */
  public final TimerHeap<TaskTimer> expiries;

  /** Waiting compensations by the tick at which they are held; tie: the task's order. */
  public final TimerHeap<TaskTimer> holds;

  /** Pending tasks by their wall deadline; tie: the task's order. */
  public final TimerHeap<TaskTimer> wallDeadlines;

  /** Delayed tasks by their wall-clock due time; tie: the task's order. */
  public final TimerHeap<TaskTimer> dueTimes;

  TaskIndex(Replica replica, QueueStore queues) {
    this.replica = replica;
    this.queues = queues;
    grants = replica.deadlines().work();
    delays = replica.deadlines().work();
    expiries = replica.deadlines().work();
    holds = replica.deadlines().work();
    wallDeadlines = replica.deadlines().wall();
    dueTimes = replica.deadlines().wall();
  }

  /** Pending, and it waits for nothing of its own. */
  static boolean isReady(Task task) {
    boolean waits =
        task.getState() == TaskState.TASK_STATE_PENDING
            || (TaskPhase.isCompensating(task)
                && !TaskPhase.isGranted(task)
                && !TaskPhase.isHeld(task));
    return waits && task.getNotBeforeTick() == 0;
  }

  /** Ready, anybody may have it, and its message stays as it is until somebody has. */
  static boolean isPlainReady(Task task) {
    return isReady(task) && isPlain(task);
  }

  static boolean isPlain(Task task) {
    return task.getOrderingKey().isEmpty()
        && task.getCapability().isEmpty()
        && task.getLateResults() != LateResults.LATE_RESULTS_PARK;
  }

  /** The tick by which a pending task must have been granted or have ended; 0 if there is none. */
  public static long expiryTick(Task task) {
    long end = task.getEndByTick();
    long start = task.getAttempt() == 0 ? task.getStartByTick() : 0;
    return start == 0 || (end != 0 && end < start) ? end : start;
  }

  /**
   * Also for loads, but for packed tasks. Those that are plain and ready, or finished, must come by
   * rising order.
   *
   * @param place of its row, if {@link EndedTasks#isPacked}
   */
  void add(QueueState queue, Task task, long place) {
    put(queue, task, place);
    settle(queue, task);
  }

  void replace(QueueState queue, Task before, Task after, long place) {
    boolean wasOpen = queue.isOpen(replica.progress());
    take(queue, before);
    put(queue, after, place);
    settle(queue, after);
    if (!wasOpen) {
      queues.tellAll(queue);
    }
  }

  void remove(QueueState queue, Task task) {
    take(queue, task);
    settle(queue, task);
  }

  private void put(QueueState queue, Task task, long place) {
    replica.fleets().touch(queue.fleet());
    queue.touch();
    switch (task.getState()) {
      case TASK_STATE_PENDING -> putPending(queue, task);
      case TASK_STATE_RUNNING -> putGranted(queue, task);
      case TASK_STATE_COMPENSATING -> {
        if (TaskPhase.isGranted(task)) {
          putGranted(queue, task);
        } else {
          putPending(queue, task);
        }
      }
      case TASK_STATE_COMPLETED, TASK_STATE_FAILED, TASK_STATE_CANCELLED, TASK_STATE_DEAD -> {
        queue.ended.add(task, place);
        queues.setRetention(queue);
      }
      default -> throw new IllegalStateException("task " + task.getId() + " has no known state");
    }
  }

  private void putGranted(QueueState queue, Task task) {
    queue.runningTasks++;
    TaskTimer timer = new TaskTimer(queue.fleet(), task.getId());
    FleetTasks.of(queue.fleet()).at(task.getAgentId()).add(timer, task.getCapability());
    grants.set(timer, task.getLeaseUntilTick(), task.getOrder());
    if (!task.getOrderingKey().isEmpty()) {
      queue.lanes.add(task);
    }
  }

  private void putPending(QueueState queue, Task task) {
    queue.pendingTasks++;
    queue.undoingTasks += TaskPhase.isCompensating(task) ? 1 : 0;
    if (TaskPhase.isHeld(task)) {
      queue.heldTasks++;
      return;
    }
    boolean ready = task.getNotBeforeTick() == 0;
    if (!ready) {
      TaskTimer timer = new TaskTimer(queue.fleet(), task.getId());
      queue.delayed.put(task.getOrder(), timer);
      if (TaskPhase.awaitsDueTime(task)) {
        dueTimes.set(timer, task.getDueWallMillis(), task.getOrder());
      } else {
        delays.set(timer, task.getNotBeforeTick(), task.getOrder());
      }
    }
    if (!task.getOrderingKey().isEmpty()) {
      queue.lanes.add(task);
    } else if (ready) {
      if (isPlain(task)) {
        queue.ready.add(task);
      } else {
        queue.ready.addSpecial(task);
      }
      queues.tell(queue, task.getCapability());
    }
    addDeadlines(queue.fleet(), task);
  }

  /** Those that a pending task has beside its delay. */
  void addDeadlines(Fleet fleet, Task task) {
    if (TaskPhase.isCompensating(task)) {
      TaskTimer timer = new TaskTimer(fleet, task.getId());
      FleetTasks.of(fleet).deadlines().put(task.getId(), timer);
      holds.set(timer, task.getHoldAtTick(), task.getOrder());
    } else if (task.getDeadlineWallMillis() != 0) {
      TaskTimer timer = new TaskTimer(fleet, task.getId());
      FleetTasks.of(fleet).deadlines().put(task.getId(), timer);
      wallDeadlines.set(timer, task.getDeadlineWallMillis(), task.getOrder());
    }
    long expiry = expiryTick(task);
    if (expiry != 0) {
      TaskTimer timer = new TaskTimer(fleet, task.getId());
      FleetTasks.of(fleet).expiries().put(task.getId(), timer);
      expiries.set(timer, expiry, task.getOrder());
    }
  }

  private void take(QueueState queue, Task task) {
    switch (task.getState()) {
      case TASK_STATE_PENDING -> takePending(queue, task);
      case TASK_STATE_RUNNING -> takeGranted(queue, task);
      case TASK_STATE_COMPENSATING -> {
        if (TaskPhase.isGranted(task)) {
          takeGranted(queue, task);
        } else {
          takePending(queue, task);
        }
      }
      case TASK_STATE_DEAD -> {
        queue.ended.removeDead(task);
        queues.setRetention(queue);
      }
      default -> throw new IllegalStateException("task has ended: " + task.getId());
    }
  }

  private void takeGranted(QueueState queue, Task task) {
    queue.runningTasks--;
    AgentTasks agent = FleetTasks.of(queue.fleet()).at(task.getAgentId());
    if (agent.isFull(task.getCapability())) {
      replica.output().add(new Effect.AgentFree(queue.fleet().name(), agent.id()));
    }
    grants.clear(indexed(agent.remove(task.getId(), task.getCapability()), task));
    if (!task.getOrderingKey().isEmpty()) {
      queue.lanes.remove(task);
    }
  }

  private void takePending(QueueState queue, Task task) {
    Fleet fleet = queue.fleet();
    queue.pendingTasks--;
    queue.undoingTasks -= TaskPhase.isCompensating(task) ? 1 : 0;
    if (TaskPhase.isHeld(task)) {
      queue.heldTasks--;
      return;
    }
    boolean ready = task.getNotBeforeTick() == 0;
    if (!ready) {
      TimerHeap<TaskTimer> timers = TaskPhase.awaitsDueTime(task) ? dueTimes : delays;
      timers.clear(indexed(queue.delayed.remove(task.getOrder()), task));
    }
    if (!task.getOrderingKey().isEmpty()) {
      queue.lanes.remove(task);
    } else if (ready) {
      if (isPlain(task)) {
        queue.ready.remove(task);
      } else {
        queue.ready.removeSpecial(task);
      }
    }
    if (TaskPhase.isCompensating(task)) {
      holds.clear(indexed(FleetTasks.of(fleet).deadlines().remove(task.getId()), task));
    } else if (task.getDeadlineWallMillis() != 0) {
      wallDeadlines.clear(indexed(FleetTasks.of(fleet).deadlines().remove(task.getId()), task));
    }
    if (expiryTick(task) != 0) {
      expiries.clear(indexed(FleetTasks.of(fleet).expiries().remove(task.getId()), task));
    }
  }

  private static TaskTimer indexed(TaskTimer timer, Task task) {
    if (timer == null) {
      throw new IllegalStateException("task is in no index: " + task.getId());
    }
    return timer;
  }

  private void settle(QueueState queue, Task changed) {
    if (!changed.getOrderingKey().isEmpty()) {
      Task opened = queue.lanes.settle(changed.getOrderingKey());
      if (opened != null) {
        queues.tell(queue, opened.getCapability());
      }
    }
    queues.settleGate(queue);
  }
}
