package io.caxton.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Leftovers;
import io.caxton.state.replica.Replica;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Agent;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What must hold between queues, their tasks and the timers of both. */
public final class QueueInvariants {
  private QueueInvariants() {}

  public static void check(Replica replica, QueueStore queues, TaskStore tasks) {
    int running = 0;
    int delayed = 0;
    int deadlines = 0;
    int expiries = 0;
    int gates = 0;
    int retentions = 0;
    for (Fleet fleet : replica.fleets().all()) {
      checkTasks(fleet);
      checkIdle(fleet);
      for (AgentTasks agent : FleetTasks.of(fleet).agents().values()) {
        running += agent.runningTasks();
      }
      deadlines += FleetTasks.of(fleet).deadlines().size();
      expiries += FleetTasks.of(fleet).expiries().size();
      for (QueueState queue : FleetQueues.of(fleet).all()) {
        checkRetention(fleet, queue);
        retentions += queue.ended.isEmpty() ? 0 : 1;
        delayed += queue.delayed.size();
        gates += checkGate(queue);
      }
    }
    TaskIndex index = tasks.index();
    assertThat(index.grants.size()).as("grant timers").isEqualTo(running);
    assertThat(index.delays.size() + index.dueTimes.size()).as("delay timers").isEqualTo(delayed);
    assertThat(index.wallDeadlines.size() + index.holds.size())
        .as("wall timers and holds")
        .isEqualTo(deadlines);
    assertThat(index.expiries.size()).as("expiry timers").isEqualTo(expiries);
    assertThat(queues.gates().size()).as("gates").isEqualTo(gates);
    assertThat(queues.retentions().size()).as("retentions").isEqualTo(retentions);
    checkHeap(index.grants);
  }

  private static void checkIdle(Fleet fleet) {
    Leftovers idle = new Leftovers();
    for (QueueState queue : FleetQueues.of(fleet).all()) {
      assertThat(queue.idle).as("%s is idle", queue.name()).isEqualTo(queue.isIdle());
      if (queue.idle) {
        idle.add(queue.idleSinceTick, queue.name());
      } else {
        assertThat(queue.idleSinceTick).isZero();
      }
    }
    assertThat(FleetQueues.of(fleet).idle().names())
        .containsExactlyElementsOf(idle.names().toList());
  }

  /** Every unfinished task is ready, delayed or running, in one way only. */
  private static void checkTasks(Fleet fleet) {
    Map<String, Integer> ready = new HashMap<>();
    Map<String, Integer> pending = new HashMap<>();
    Map<String, Integer> running = new HashMap<>();
    Map<String, Integer> finished = new HashMap<>();
    Map<String, Integer> dead = new HashMap<>();
    Map<String, Integer> delayed = new HashMap<>();
    KeyInvariants keys = new KeyInvariants();
    Map<String, Integer> held = new HashMap<>();
    Map<String, Integer> undoing = new HashMap<>();
    int deadlines = 0;
    int expiries = 0;
    for (Task task : fleet.tasks().freeze().values()) {
      keys.add(task);
      if (TaskPhase.isDeadLetter(task)) {
        dead.merge(task.getQueue(), 1, Integer::sum);
      } else if (TaskPhase.isFinished(task)) {
        finished.merge(task.getQueue(), 1, Integer::sum);
        assertThat(task.getLeaseUntilTick()).isZero();
      } else if (TaskPhase.isGranted(task)) {
        running.merge(task.getQueue(), 1, Integer::sum);
        checkRunning(fleet, task);
      } else {
        assertThat(task.getState())
            .isIn(TaskState.TASK_STATE_PENDING, TaskState.TASK_STATE_COMPENSATING);
        pending.merge(task.getQueue(), 1, Integer::sum);
        undoing.merge(task.getQueue(), TaskPhase.isCompensating(task) ? 1 : 0, Integer::sum);
        if (TaskPhase.isHeld(task)) {
          held.merge(task.getQueue(), 1, Integer::sum);
          assertThat(FleetTasks.of(fleet).deadlines()).doesNotContainKey(task.getId());
          continue;
        }
        if (TaskPhase.isCompensating(task)) {
          deadlines++;
          assertThat(task.getDeadlineWallMillis()).isZero();
          assertThat(FleetTasks.of(fleet).deadlines().get(task.getId()).at())
              .isEqualTo(task.getHoldAtTick());
        }
        if (task.getNotBeforeTick() == 0) {
          ready.merge(task.getQueue(), 1, Integer::sum);
        } else {
          delayed.merge(task.getQueue(), 1, Integer::sum);
          TaskTimer timer = FleetQueues.of(fleet).get(task.getQueue()).delayed.get(task.getOrder());
          assertThat(timer.isSet()).isTrue();
          assertThat(timer.at())
              .isEqualTo(
                  TaskPhase.awaitsDueTime(task)
                      ? task.getDueWallMillis()
                      : task.getNotBeforeTick());
          assertThat(timer.tie()).isEqualTo(task.getOrder());
        }
        if (task.getDeadlineWallMillis() != 0) {
          deadlines++;
          TaskTimer timer = FleetTasks.of(fleet).deadlines().get(task.getId());
          assertThat(timer.isSet()).isTrue();
          assertThat(timer.at()).isEqualTo(task.getDeadlineWallMillis());
        }
        if (TaskIndex.expiryTick(task) != 0) {
          expiries++;
          TaskTimer timer = FleetTasks.of(fleet).expiries().get(task.getId());
          assertThat(timer.isSet()).isTrue();
          assertThat(timer.at()).isEqualTo(TaskIndex.expiryTick(task));
        }
      }
    }
    assertThat(FleetTasks.of(fleet).deadlines()).hasSize(deadlines);
    assertThat(FleetTasks.of(fleet).expiries()).hasSize(expiries);
    for (QueueState queue : FleetQueues.of(fleet).all()) {
      String name = queue.name();
      int blocked = queue.lanes.blockedTasks();
      assertThat(queue.ready.tasks() + blocked).as("ready in %s", name).isEqualTo(of(ready, name));
      assertThat(queue.ready.isEmpty()).isEqualTo(queue.ready.tasks() == 0);
      assertThat(queue.delayed).as("delayed in %s", name).hasSize(of(delayed, name));
      keys.check(queue);
      assertThat(queue.pendingTasks).as("pending in %s", name).isEqualTo(of(pending, name));
      assertThat(queue.heldTasks).as("held in %s", name).isEqualTo(of(held, name));
      assertThat(queue.undoingTasks).as("undoing in %s", name).isEqualTo(of(undoing, name));
      assertThat(queue.runningTasks).as("running in %s", name).isEqualTo(of(running, name));
      assertThat(queue.retainedTasks()).as("ended in %s", name).isEqualTo(of(finished, name));
      assertThat(queue.deadTasks()).as("dead in %s", name).isEqualTo(of(dead, name));
      QueueTotals totals = queue.totals;
      assertThat(totals.submitted + totals.revived)
          .isEqualTo(
              totals.completed
                  + totals.cancelled
                  + totals.dead
                  + totals.purged
                  + queue.unfinishedTasks());
    }
  }

  private static int of(Map<String, Integer> counts, String name) {
    return counts.getOrDefault(name, 0);
  }

  private static void checkRunning(Fleet fleet, Task task) {
    TaskTimer timer = FleetTasks.of(fleet).agents().get(task.getAgentId()).get(task.getId());
    assertThat(timer.isSet()).isTrue();
    assertThat(timer.at()).isEqualTo(task.getLeaseUntilTick());
    assertThat(timer.tie()).isEqualTo(task.getOrder());
    Agent agent = fleet.agents().get(task.getAgentId());
    assertThat(agent.getEpoch()).isEqualTo(task.getAgentEpoch());
    assertThat(agent.getLeaseUntilTick()).isPositive();
  }

  private static void checkRetention(Fleet fleet, QueueState queue) {
    assertThat(queue.isSet()).isEqualTo(queue.retainedTasks() + queue.deadTasks() > 0);
    if (queue.isSet()) {
      Task next =
          Stream.of(oldest(fleet, queue, true), oldest(fleet, queue, false))
              .flatMap(Optional::stream)
              .min(
                  Comparator.<Task>comparingLong(task -> forgottenAt(queue, task))
                      .thenComparing(Task::getOrder))
              .orElseThrow();
      assertThat(queue.tie()).isEqualTo(next.getOrder());
      assertThat(queue.at()).isEqualTo(forgottenAt(queue, next));
    }
  }

  private static Optional<Task> oldest(Fleet fleet, QueueState queue, boolean deadLetter) {
    return fleet.tasks().freeze().values().stream()
        .filter(task -> task.getQueue().equals(queue.name()) && TaskPhase.isFinished(task))
        .filter(task -> TaskPhase.isDeadLetter(task) == deadLetter)
        .min(Comparator.comparing(Task::getOrder));
  }

  private static long forgottenAt(QueueState queue, Task task) {
    if (TaskPhase.isDeadLetter(task)) {
      return queue.deadTasks() > queue.policy().deadTasksMax()
          ? 0
          : task.getFinishedTick() + queue.policy().deadRetentionMillis();
    }
    return queue.retainedTasks() > queue.policy().retentionTasks()
        ? 0
        : task.getFinishedTick() + queue.policy().retentionMillis();
  }

  /** Returns 1 if the queue's gate is set: it waits for its rate and for nothing else. */
  private static int checkGate(QueueState queue) {
    long until = queue.waitsForRateUntil();
    assertThat(queue.gate().isSet()).isEqualTo(until != 0);
    if (until != 0) {
      assertThat(queue.gate().at()).isEqualTo(until);
    }
    return until == 0 ? 0 : 1;
  }

  private static void checkHeap(TimerHeap<?> heap) {
    assertThat(heap.nextAt()).isEqualTo(heap.size() == 0 ? TimerHeap.NEVER : heap.first().at());
  }
}
