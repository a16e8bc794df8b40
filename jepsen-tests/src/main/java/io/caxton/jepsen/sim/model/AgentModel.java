package io.caxton.jepsen.sim.model;

import io.caxton.v1.AgentState;
import io.caxton.v1.Capability;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** One agent, whatever its epoch. */
final class AgentModel {
  final String id;
  long epoch;
  boolean hasPredecessor;
  AgentState state = AgentState.AGENT_STATE_UNSPECIFIED;
  int leaseMillis;

  /** Names, and names with versions. */
  final Set<String> capabilities = new TreeSet<>();

  /** As it registered with them. */
  List<Capability> registered = List.of();

  /** 0 when its epoch is over. */
  long leaseUntilTick;

  long registeredPosition;
  long revision;

  AgentModel(String id) {
    this.id = id;
  }

  /** How many tasks of these versions it takes at once; none of them bounded is no bound. */
  long tasksMax(Predicate<Capability> which) {
    List<Capability> those = registered.stream().filter(which).toList();
    return those.stream().anyMatch(capability -> capability.getConcurrency() == 0)
        ? Long.MAX_VALUE
        : those.stream().mapToLong(Capability::getConcurrency).sum();
  }

  boolean isOver() {
    return state == AgentState.AGENT_STATE_LOST || state == AgentState.AGENT_STATE_STOPPED;
  }
}
