package io.caxton.state.agent;

import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.RecoveryRecord;

/** Within what agents are to be back. */
public final class Objectives {
  private Objectives() {}

  /** Its own, or else as the SDK's checkpoint policy for its criticality. */
  public static long millis(Agent agent, RecoveryRecord last) {
    if (last.getObjectiveMillis() != 0) {
      return Integer.toUnsignedLong(last.getObjectiveMillis());
    }
    return switch (agent.getCriticality()) {
      case CRITICALITY_HIGH -> 500;
      case CRITICALITY_LOW -> 10_000;
      default -> 2_000;
    };
  }

  /** How much of its objective the last recovery took: above 1 it was missed. */
  public static double used(State state, String fleet, Agent agent) {
    return state
        .recovery(fleet, agent.getId())
        .map(last -> (double) last.getTookMillis() / millis(agent, last))
        .orElse(0.0);
  }
}
