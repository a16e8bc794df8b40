package io.caxton.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.TaskDeadline;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Leftovers;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.IndexKey;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Agent;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What must hold between queues, their tasks and the timers of both. */
public final class QueueInvariants {
  private QueueInvariants() {}

  public static void check(Replica replica, QueueStore queues, TaskStore tasks) {
    int running = 0;

    int gates = 0;
    int retentions = 0;
    for (Fleet fleet : replica.fleets().all()) {
      checkTasks(fleet);
      checkIdle(fleet);
      TurnInvariants.check(fleet);
      for (AgentTasks agent : FleetTasks.of(fleet).agents().values()) {
        running += agent.runningTasks();
      }
      checkTimers(replica, fleet);
      for (QueueState queue : FleetQueues.of(fleet).all()) {
        checkRetention(fleet, queue);
        retentions += queue.ended.isEmpty() ? 0 : 1;

        gates += checkGate(queue);
      }
    }
    TaskIndex index = tasks.index();
    assertThat(index.grants.size()).as("grant timers").isEqualTo(running);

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

          continue;
        }
        if (TaskPhase.isCompensating(task)) {

          assertThat(task.getDeadlineWallMillis()).isZero();
        }
        if (task.getNotBeforeTick() == 0 && !task.hasPause()) {
          ready.merge(task.getQueue(), 1, Integer::sum);
        } else {
          delayed.merge(task.getQueue(), 1, Integer::sum);
        }
      }
    }
    for (QueueState queue : FleetQueues.of(fleet).all()) {
      String name = queue.name();
      long grantable =
          count(queue, TaskKeys.PLAIN)
              + count(queue, TaskKeys.SPECIAL)
              + count(queue, TaskKeys.FAIR);
      assertThat(grantable + queue.lanes.blockedTasks())
          .as("ready in %s", name)
          .isEqualTo(of(ready, name));
      assertThat(queue.ready.isEmpty()).isEqualTo(grantable == 0);
      assertThat(queue.delayedTasks)
          .as("delayed in %s", name)
          .isEqualTo(of(delayed, name))
          .isEqualTo(count(queue, TaskKeys.DELAYED));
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

  private static long count(QueueState queue, char index) {
    return queue.fleet().tasks().freeze().count(TaskKeys.inQueue(index, queue.name()).build());
  }

  private static void checkTimers(Replica replica, Fleet fleet) {
    List<Task> waiting =
        fleet.tasks().freeze().values().stream()
            .filter(
                task ->
                    !TaskPhase.isFinished(task)
                        && !TaskPhase.isGranted(task)
                        && !TaskPhase.isHeld(task))
            .toList();
    for (TaskDeadline kind : TaskDeadline.ALL) {
      List<Task> due =
          waiting.stream()
              .filter(task -> kind.of(task) != 0 && !task.hasPause())
              .sorted(Comparator.comparingLong(kind::of).thenComparingLong(Task::getOrder))
              .toList();
      assertThat(fleet.tasks().scan(IndexKey.of(kind.tag()).build()).toList())
          .as("%s", kind)
          .isEqualTo(due);
      if (!due.isEmpty()) {
        assertThat(
                kind.isWallClock()
                    ? replica.deadlines().nextWallMillis()
                    : replica.deadlines().nextWorkTick())
            .isLessThanOrEqualTo(kind.of(due.getFirst()));
      }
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
      return queue.deadTasks() > queue.ended.deadMax(queue.policy())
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
