package io.caxton.state.agent;

import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.GrantBudget;
import io.caxton.state.task.Grants;
import io.caxton.state.task.HeldGrants;
import io.caxton.v1.Agent;
import io.caxton.v1.ClaimTasksResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import java.util.Optional;

/**
 * Gives an agent the grants of its epoch that it does not list: same fence, no charge. What does
 * not fit into one answer comes with a later renewal.
 */
final class RedeliverGrants {
  private final Replica replica;

  RedeliverGrants(Replica replica) {
    this.replica = replica;
  }

  Reply apply(io.caxton.v1.RedeliverGrants request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.check(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    Agent agent = fleet.agents().get(request.getAgentId());
    ClaimTasksResponse.Builder response =
        ClaimTasksResponse.newBuilder().setApplied(replica.applied());
    GrantBudget budget = new GrantBudget(replica.work());
    for (Task task : HeldGrants.missing(fleet, agent, request.getHeldGrantsList(), budget)) {
      replica.output().addGranted(task);
      response.addGrants(Grants.remaining(task, replica.progress().tick()));
    }
    return Reply.newBuilder().setRedeliverGrants(response).build();
  }
}
