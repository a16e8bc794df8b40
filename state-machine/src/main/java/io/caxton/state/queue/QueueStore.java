package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.result.Refusals;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Queue;
import io.caxton.v1.Refusal;
import java.util.List;
import java.util.Optional;

/** How queues come and go. One that is empty and has no policy is idle, and may be forgotten. */
public final class QueueStore {
  private final Replica replica;

  /**
   * Queues that have something ready and wait for their rate, by the tick of the next grant; tie:
   * the queue's revision, since a rate is put by a command that puts no other queue.
   */
  private final TimerHeap<QueueGate> gates;

  /** By the tick at which the oldest ended task is forgotten; tie: that task's order. */
  private final TimerHeap<QueueState> retentions;

  private boolean batching;
  // The queue whose retention timer is outdated during a batch, or null.
  private QueueState outdated;

  public QueueStore(Replica replica) {
    this.replica = replica;
    gates = replica.deadlines().work();
    retentions = replica.deadlines().upkeep();
  }

  public TimerHeap<QueueGate> gates() {
    return gates;
  }

  public TimerHeap<QueueState> retentions() {
    return retentions;
  }

  /** The queue, or null. */
  public QueueState find(String fleetGiven, String queueGiven) {
    Fleet fleet = replica.fleets().get(fleetGiven);
    return fleet == null ? null : FleetQueues.of(fleet).get(QueueDefaults.nameOf(queueGiven));
  }

  static Refusal notFound(String fleetGiven, String queueGiven) {
    return Refusals.notFound("queue", Fleets.nameOf(fleetGiven), QueueDefaults.nameOf(queueGiven));
  }

  /** Empty if one queue more may be begun in the fleet. */
  public Optional<Refusal> check(Fleet fleet) {
    return check(fleet, 0);
  }

  /** The same after {@code begun} others. */
  public Optional<Refusal> check(Fleet fleet, int begun) {
    return begun < placesLeft(fleet)
        ? Optional.empty()
        : Optional.of(Refusals.limit("queues", replica.limits().queuesMax()));
  }

  /** Begins one, whatever the bound; but if it is reached, the longest idle one makes room. */
  public QueueState begin(Fleet fleet, String name) {
    if (room(fleet) <= 0 && idle(fleet) > 0) {
      forget(FleetQueues.of(fleet).get(FleetQueues.of(fleet).idle().first().name()));
    }
    QueueState queue =
        FleetQueues.of(fleet)
            .add(
                Queue.newBuilder().setName(name).setRevision(replica.progress().position()).build(),
                replica.progress());
    settle(queue);
    return queue;
  }

  private int placesLeft(Fleet fleet) {
    return room(fleet) + idle(fleet);
  }

  private int room(Fleet fleet) {
    return replica.limits().queuesMax() - FleetQueues.of(fleet).size();
  }

  private int idle(Fleet fleet) {
    return replica.progress().hasUpkeep() ? FleetQueues.of(fleet).idle().size() : 0;
  }

  /**
   * To be called when its last task may have gone, when it got one, and when its policy changed.
   */
  void settle(QueueState queue) {
    if (queue.isIdle() == queue.idle) {
      return;
    }
    if (queue.idle) {
      FleetQueues.of(queue.fleet()).idle().remove(queue.idleSinceTick, queue.name());
    }
    queue.idle = !queue.idle;
    queue.idleSinceTick = queue.idle ? replica.progress().idleTick() : 0;
    index(queue);
  }

  /** Also for loads. */
  void index(QueueState queue) {
    if (queue.idle) {
      FleetQueues.of(queue.fleet()).idle().add(queue.idleSinceTick, queue.name());
    }
  }

  /** One without a task. */
  void forget(QueueState queue) {
    if (queue.unfinishedTasks() > 0 || !queue.ended.isEmpty()) {
      throw new IllegalStateException("queue " + queue.name() + " is not empty");
    }
    Fleet fleet = queue.fleet();
    replica.fleets().touch(fleet);
    if (queue.idle) {
      FleetQueues.of(fleet).idle().remove(queue.idleSinceTick, queue.name());
    }
    gates.clear(queue.gate());
    FleetQueues.of(fleet).remove(queue.name());
    fleet.queues().remove(queue.name());
    if (queue.versions.isInUse()) {
      // Workers declare only once, and their functions must not become free of charge.
      QueueState empty = begin(fleet, queue.name());
      empty.versions.copyFrom(queue.versions);
      settle(empty);
    }
  }

  /** Sets the queue's defaults; what it may grant now is told. */
  void put(QueueState queue, Queue defaults) {
    queue.put(defaults, replica.progress().tick());
    setRetention(queue);
    policyChanged(queue);
  }

  /** Pauses, drains or resumes; what it may grant now is told. */
  void steer(QueueState queue, boolean paused, boolean draining) {
    queue.steer(paused, draining, replica.progress().position(), replica.progress().tick());
    policyChanged(queue);
  }

  /** The queue's rate allows a grant again. */
  public void openGate(QueueState queue) {
    queue.refill(replica.progress().tick());
    replica.fleets().touch(queue.fleet());
    policyChanged(queue);
  }

  private void policyChanged(QueueState queue) {
    settleGate(queue);
    settle(queue);
    tellAll(queue);
  }

  /** To be called when what it depends on changed: tasks, policy, what was spent. */
  void settleGate(QueueState queue) {
    long until = queue.waitsForRateUntil();
    QueueGate gate = queue.gate();
    if (until == 0) {
      if (gate.isSet()) {
        gates.clear(gate);
      }
    } else if (!gate.isSet() || gate.at() != until || gate.tie() != queue.policy().revision()) {
      gates.set(gate, until, queue.policy().revision());
    }
  }

  /** Something that an agent of this capability may have is there, if the queue grants at all. */
  void tell(QueueState queue, String capability) {
    long position = replica.progress().position();
    boolean told = capability.isEmpty() && queue.readyToldPosition == position;
    if (!told && queue.isOpen(replica.progress())) {
      if (capability.isEmpty()) {
        queue.readyToldPosition = position;
      }
      replica.output().add(new Effect.QueueReady(queue.fleet().name(), queue.name(), capability));
    }
  }

  /** The queue may have begun to grant: whoever waits for what is in it. */
  void tellAll(QueueState queue) {
    if (queue.ready.isEmpty() || !queue.isOpen(replica.progress())) {
      return;
    }
    if (queue.ready.has("")) {
      tell(queue, "");
    }
    for (String capability : List.copyOf(queue.ready.specialCapabilities())) {
      if (!capability.isEmpty()) {
        tell(queue, capability);
      }
    }
  }

  /**
   * Runs changes that do not read retention timers. Setting one reads a row, so it is done last.
   */
  void batch(Runnable changes) {
    batching = true;
    changes.run();
    batching = false;
    replaceOutdated(null);
  }

  private void replaceOutdated(QueueState next) {
    if (outdated != null && outdated != next) {
      updateRetention(outdated);
    }
    outdated = next;
  }

  /** When the queue's oldest ended task goes: now if there are too many, else by its age. */
  void setRetention(QueueState queue) {
    if (batching) {
      replaceOutdated(queue);
    } else {
      updateRetention(queue);
    }
  }

  private void updateRetention(QueueState queue) {
    if (queue.ended.isEmpty()) {
      retentions.clear(queue);
      return;
    }
    long order = queue.nextForgottenOrder();
    long at = queue.nextForgottenAt();
    if (!queue.isSet() || queue.at() != at || queue.tie() != order) {
      retentions.set(queue, at, order);
    }
  }

  /** Forgets the queue that has been idle for longest, if that is so long. */
  boolean sweepFirst(Fleet fleet, long millis) {
    if (!replica.progress().isOver(FleetQueues.of(fleet).idle(), millis)) {
      return false;
    }
    forget(FleetQueues.of(fleet).get(FleetQueues.of(fleet).idle().first().name()));
    return true;
  }
}
