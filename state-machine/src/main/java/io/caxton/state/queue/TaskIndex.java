package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.order.TaskDeadline;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.order.VersionedCapability;
import io.caxton.state.replica.Deadlines;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.StoredTimers;
import io.caxton.state.result.Effect;
import io.caxton.state.table.DiskTable;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Task;
import java.util.EnumMap;
import java.util.Map;

/** Writes task rows, and keeps the counts, timers and grants on the heap in step with them. */
public final class TaskIndex {
  /** Below level 9, only encoded rows can leave the heap. */
  private static final int PARSED_BYTES_MAX = 4 << 10;

  private final Replica replica;
  private final QueueStore queues;

  /** By the tick at which the grant ends; tie: the task's order. */
  public final TimerHeap<TaskTimer> grants;

  private final Map<TaskDeadline, StoredTimers<Task>> timers = new EnumMap<>(TaskDeadline.class);

  TaskIndex(Replica replica, QueueStore queues) {
    this.replica = replica;
    this.queues = queues;
    Deadlines deadlines = replica.deadlines();
    grants = deadlines.work();
    for (TaskDeadline kind : TaskDeadline.ALL) {
      timers.put(
          kind,
          new StoredTimers<>(
              kind.isWallClock() ? deadlines.wall() : deadlines.work(),
              FleetTable.TASKS,
              kind.tag()));
    }
  }

  public StoredTimers<Task> timers(TaskDeadline kind) {
    return timers.get(kind);
  }

  /**
   * Replaces a row and reports the new one to the change feed.
   *
   * @param before null for a new task
   * @param changed null to remove the task
   */
  void write(QueueState queue, Task before, Task changed) {
    Task after = changed == null ? null : detachContent(queue.fleet(), changed);
    if (before == null) {
      replica.work().add(changed.getSerializedSize());
    }
    boolean wasOpen = queue.isOpen(replica.progress());
    replica.fleets().touch(queue.fleet());
    queue.touch();
    if (before != null) {
      replica.work().count(before.getSerializedSize());
    }
    boolean hasLane = !(after != null ? after : before).getOrderingKey().isEmpty();
    Task ready = hasLane ? writeInLane(queue, before, after) : writeRow(queue, before, after);

    boolean retentionChanged = before != null && count(queue, before, -1);
    retentionChanged |= after != null && count(queue, after, 1);
    if (retentionChanged) {
      queues.setRetention(queue);
    }
    if (ready != null) {
      queues.tell(queue, VersionedCapability.of(ready));
    }
    countRunningOfKey(queue, before, after);
    queues.settleGate(queue);
    if (!wasOpen && before != null && after != null) {
      queues.tellAll(queue);
    }
  }

  private Task detachContent(Fleet fleet, Task task) {
    Task row = task;
    if (replica.progress().hasSafeguards()
        && task.getSerializedSize() > TaskContent.INLINE_BYTES_MAX) {
      for (TaskContent content : TaskContent.ALL) {
        row = content.detach(fleet, row);
      }
    }
    return row;
  }

  private void countRunningOfKey(QueueState queue, Task before, Task after) {
    if (before != null && !before.getFairnessKey().isEmpty()) {
      queue
          .fair
          .countRunning(before.getFairnessKey(), running(after) - running(before))
          .forEach(capability -> queues.tell(queue, capability));
    }
  }

  private static int running(Task task) {
    return task != null && TaskPhase.isGranted(task) ? 1 : 0;
  }

  private Task writeInLane(QueueState queue, Task before, Task after) {
    if (after != null) {
      replica.feed().add(queue.fleet().name(), after);
    }
    Task opened = queue.lanes.write(before, after);
    if (opened != null) {
      replica.work().count(opened.getSerializedSize());
    }
    return opened;
  }

  /** Returns the new row if it is ready, or null. */
  private Task writeRow(QueueState queue, Task before, Task after) {
    DiskTable<Task> tasks = queue.fleet().tasks();
    if (after == null) {
      tasks.remove(before.getId());
    } else if (isStoredEncoded(queue, after)) {
      replica
          .feed()
          .add(
              queue.fleet().name(),
              tasks.putEncoded(after.getId(), after.toByteArray(), TaskKeys.of(after)));
    } else {
      tasks.put(after.getId(), after);
      replica.feed().add(queue.fleet().name(), after);
    }
    if (before != null && TaskPhase.isReady(before)) {
      queue.ready.removed(before);
    }
    if (after == null || !TaskPhase.isReady(after)) {
      return null;
    }
    queue.ready.added(after);
    return after;
  }

  private boolean isStoredEncoded(QueueState queue, Task task) {
    return TaskPhase.isFinished(task)
        || (!TaskPhase.isGranted(task)
            && (isFarBack(queue) || task.getSerializedSize() > PARSED_BYTES_MAX));
  }

  /** Whether a task that joins the queue now is unlikely to be read soon. */
  boolean isFarBack(QueueState queue) {
    return queue.pendingTasks >= replica.limits().readyMessagesMax() / 2
        || !queue.fleet().tasks().hasRoomForParsed();
  }

  /** Returns whether the task has finished. */
  private boolean count(QueueState queue, Task task, int change) {
    queue.versions.countRun(task, change);
    if (TaskPhase.isFinished(task)) {
      queue.ended.count(task, change);
      return true;
    }
    if (!TaskPhase.isGranted(task)) {
      countPending(queue, task, change);
    } else if (change > 0) {
      putGranted(queue, task);
      replica
          .work()
          .add(task.getSagaId().isEmpty() ? 0 : queue.fleet().sagas().rowBytes(task.getSagaId()));
    } else {
      takeGranted(queue, task);
    }
    return false;
  }

  private void countPending(QueueState queue, Task task, int change) {
    queue.pendingTasks += change;
    queue.undoingTasks += TaskPhase.isCompensating(task) ? change : 0;
    if (TaskPhase.isHeld(task)) {
      queue.heldTasks += change;
      return;
    }
    queue.delayedTasks += TaskPhase.isDelayed(task) ? change : 0;
    queue.pausedTasks += task.hasPause() ? change : 0;
    for (TaskDeadline kind : TaskDeadline.possibleFor(task)) {
      if (kind.of(task) != 0) {
        timers.get(kind).refresh(queue.fleet());
      }
    }
  }

  /** Also for loads. */
  void putGranted(QueueState queue, Task task) {
    queue.runningTasks++;
    FleetTasks.of(queue.fleet()).suspects().count(task, 1);
    TaskTimer timer = new TaskTimer(queue.fleet(), task);
    FleetTasks.of(queue.fleet()).at(task.getAgentId()).add(timer, task.getCapability());
    grants.set(timer, task.getLeaseUntilTick(), task.getOrder());
  }

  private void takeGranted(QueueState queue, Task task) {
    queue.runningTasks--;
    FleetTasks.of(queue.fleet()).suspects().count(task, -1);
    AgentTasks agent = FleetTasks.of(queue.fleet()).at(task.getAgentId());
    if (agent.isFull(task.getCapability())
        || agent.isAtPayloadLimit(replica.progress().featureLevel())) {
      replica.output().add(new Effect.AgentFree(queue.fleet().name(), agent.id()));
    }
    TaskTimer timer = agent.remove(task.getId(), task.getCapability());
    if (timer == null) {
      throw new IllegalStateException("task is in no index: " + task.getId());
    }
    grants.clear(timer);
  }
}
