package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.QueueState;
import io.caxton.v1.Agent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Takes turns among the queues of a claim. The agent's row remembers which queues served it last,
 * so the rotation continues across claims, leaders and different lists of queues.
 */
final class QueueRotation {
  // Affects replicated results.
  private static final int RECENT_QUEUES_MAX = 64;

  private QueueRotation() {}

  /**
   * @param grantOne returns false if the queue has nothing more for this claim
   */
  static void claim(
      Fleet fleet, String agentId, List<String> names, int max, Predicate<QueueState> grantOne) {
    List<String> recent = new ArrayList<>(fleet.agents().get(agentId).getRecentQueuesList());
    Deque<QueueState> waiting =
        names.stream()
            .map(QueueDefaults::nameOf)
            .distinct()
            .sorted(Comparator.comparingInt(recent::indexOf))
            .map(FleetQueues.of(fleet)::get)
            .filter(Objects::nonNull)
            .collect(Collectors.toCollection(ArrayDeque::new));
    int granted = 0;
    while (granted < max && !waiting.isEmpty()) {
      QueueState queue = waiting.remove();
      if (grantOne.test(queue)) {
        granted++;
        waiting.add(queue);
        recent.remove(queue.name());
        recent.add(queue.name());
      }
    }
    if (granted > 0) {
      Agent.Builder agent = fleet.agents().get(agentId).toBuilder().clearRecentQueues();
      agent.addAllRecentQueues(
          recent.subList(Math.max(0, recent.size() - RECENT_QUEUES_MAX), recent.size()));
      fleet.agents().put(agentId, agent.build());
    }
  }
}
