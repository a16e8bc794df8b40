package io.caxton.client.cli.conversation;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RegisterAgentRequest;
import java.util.Optional;
import java.util.function.Function;

/** What only agents may do, done by a person: as one that runs, or as one for the moment. */
final class InTheNameOf {
  private InTheNameOf() {}

  static <R> R agent(CaxtonClient client, String id, Function<AgentEpoch, R> work) {
    Optional<Agent> running = find(client, id).filter(InTheNameOf::runs);
    if (running.isPresent()) {
      return work.apply(AgentEpoch.of(running.get()));
    }
    RegisterAgentRequest registration =
        RegisterAgentRequest.newBuilder()
            .setAgentId(id)
            .setInstance("caxton command, pid " + ProcessHandle.current().pid())
            .build();
    AgentEpoch own = AgentEpoch.of(CaxtonException.join(client.agents().register(registration)));
    try {
      return work.apply(own);
    } finally {
      CaxtonException.join(client.agents().deregister(own));
    }
  }

  private static Optional<Agent> find(CaxtonClient client, String id) {
    try {
      return Optional.of(
          CaxtonException.join(client.agents().get(id, ListOptions.read(false))).getAgent());
    } catch (CaxtonException e) {
      if (e.reason() == ErrorReason.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static boolean runs(Agent agent) {
    return agent.getState() == AgentState.AGENT_STATE_RUNNING
        || agent.getState() == AgentState.AGENT_STATE_DRAINING;
  }
}
