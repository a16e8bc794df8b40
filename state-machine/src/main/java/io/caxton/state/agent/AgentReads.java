package io.caxton.state.agent;

import io.caxton.state.label.Labels;
import io.caxton.state.route.Capabilities;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.ListAgentsRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Lists of agents. */
public final class AgentReads {
  private AgentReads() {}

  /**
   * The matching agents, sorted by id or the slowest first; page and read options are not looked
   * at.
   */
  public static List<Agent> list(State state, ListAgentsRequest request) {
    List<Agent> agents = new ArrayList<>();
    for (Agent agent : state.agents(request.getFleet()).values()) {
      if (matches(agent, request)) {
        agents.add(agent);
      }
    }
    agents.sort(Comparator.comparing(Agent::getId));
    if (request.getSlow()) {
      ToDoubleFunction<Agent> used = agent -> Objectives.used(state, request.getFleet(), agent);
      agents.removeIf(agent -> used.applyAsDouble(agent) <= 1);
      agents.sort(Comparator.comparingDouble(used).reversed());
    }
    return agents;
  }

  private static boolean matches(Agent agent, ListAgentsRequest request) {
    return (request.getStatesCount() == 0 || request.getStatesList().contains(agent.getState()))
        && (request.getCapability().isEmpty() || Capabilities.has(agent, request.getCapability()))
        && Labels.match(agent.getLabelsList(), request.getLabelsList());
  }
}
