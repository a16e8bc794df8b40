package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.queue.AgentTasks;
import io.caxton.state.queue.FleetTasks;
import io.caxton.v1.Agent;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares the grants that an agent lists with those it has. */
public final class HeldGrants {
  private HeldGrants() {}

  /**
   * The tasks granted to this epoch that are not listed, in the order they became ready, as far as
   * the budget goes.
   */
  public static List<Task> missing(
      Fleet fleet, Agent agent, List<HeldGrant> held, GrantBudget budget) {
    AgentTasks running = FleetTasks.of(fleet).at(agent.getId());
    if (running.runningTasks() == 0 || budget.isSpent()) {
      return List.of();
    }
    Map<String, Long> fences = new HashMap<>();
    for (HeldGrant grant : held) {
      fences.put(grant.getTaskId(), grant.getFence());
    }
    List<Task> missing = new ArrayList<>();
    for (String taskId : running.runningIds()) {
      if (budget.isSpent()) {
        break;
      }
      Long fence = fences.get(taskId);
      if (fence == null || fence != running.fenceOf(taskId)) {
        missing.add(budget.spend(fleet, fleet.tasks().get(taskId)));
      }
    }
    return missing;
  }

  /** True if the agent may go on with it. */
  public static boolean isValid(Fleet fleet, Agent agent, HeldGrant held) {
    return FleetTasks.of(fleet)
        .at(agent.getId())
        .holds(held.getTaskId(), held.getFence(), agent.getEpoch());
  }
}
