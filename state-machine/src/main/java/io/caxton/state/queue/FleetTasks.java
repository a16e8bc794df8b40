package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetPart;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What is derived from the tasks of one fleet, beside what their queues know. */
public final class FleetTasks implements FleetPart {
  private static final Key<FleetTasks> KEY = new Key<>(FleetTasks::new);

  private final Fleet fleet;
  private final RunningSuspects suspects = new RunningSuspects();
  private final Map<String, AgentTasks> agents = new HashMap<>();
  private final List<AgentTasks> touched = new ArrayList<>();

  private FleetTasks(Fleet fleet) {
    this.fleet = fleet;
  }

  public static FleetTasks of(Fleet fleet) {
    return fleet.part(KEY);
  }

  /** What runs at the agent. */
  public AgentTasks at(String agentId) {
    AgentTasks tasks = agents.get(agentId);
    if (tasks == null) {
      tasks = new AgentTasks(fleet, this, agentId);
      agents.put(agentId, tasks);
    }
    return tasks;
  }

  public RunningSuspects suspects() {
    return suspects;
  }

  public boolean isBusy(String agentId) {
    AgentTasks tasks = agents.get(agentId);
    return tasks != null && tasks.runningTasks() > 0;
  }

  /** The agent is known no more; nothing runs at it. */
  public void forget(String agentId) {
    agents.remove(agentId);
  }

  Map<String, AgentTasks> agents() {
    return agents;
  }

  List<AgentTasks> touched() {
    return touched;
  }

  @Override
  public void flush() {
    touched.forEach(agent -> agent.flush(fleet.loads()));
    touched.clear();
  }
}
