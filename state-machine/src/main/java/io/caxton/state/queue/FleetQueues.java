package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetPart;
import io.caxton.state.replica.Leftovers;
import io.caxton.state.replica.Progress;
import io.caxton.v1.Queue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The queues of one fleet. */
public final class FleetQueues implements FleetPart {
  private static final Key<FleetQueues> KEY = new Key<>(FleetQueues::new);

  private final Fleet fleet;
  private final Map<String, QueueState> queues = new HashMap<>();
  private final List<QueueState> touched = new ArrayList<>();
  private final Leftovers idle = new Leftovers();

  private FleetQueues(Fleet fleet) {
    this.fleet = fleet;
  }

  public static FleetQueues of(Fleet fleet) {
    return fleet.part(KEY);
  }

  /** Null if there is none. */
  public QueueState get(String name) {
    return queues.get(name);
  }

  public boolean contains(String name) {
    return queues.containsKey(name);
  }

  public long pendingTasks() {
    long tasks = 0;
    for (QueueState queue : queues.values()) {
      tasks += queue.pendingTasks();
    }
    return tasks;
  }

  int size() {
    return queues.size();
  }

  /** In no order that may reach the state. */
  Collection<QueueState> all() {
    return queues.values();
  }

  /** A new queue, with no task yet. */
  QueueState add(Queue stored, Progress progress) {
    QueueState queue = new QueueState(fleet, this, stored, progress);
    queues.put(queue.name(), queue);
    return queue;
  }

  void remove(String name) {
    queues.remove(name);
  }

  List<QueueState> touched() {
    return touched;
  }

  /** Empty and without a policy. */
  Leftovers idle() {
    return idle;
  }

  @Override
  public boolean isEmpty() {
    return queues.isEmpty();
  }

  /** After a load the stored queues are what the states would store. */
  void settle() {
    touched.forEach(QueueState::settle);
    touched.clear();
  }

  @Override
  public void flush() {
    touched.forEach(QueueState::flush);
    touched.clear();
  }
}
