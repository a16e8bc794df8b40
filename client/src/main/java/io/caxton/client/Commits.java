package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.trace.Traced;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.CommitResponse;
import io.caxton.v1.CommitsGrpc;
import io.caxton.v1.MergeStepsRequest;
import io.caxton.v1.MergeStepsResponse;
import java.util.concurrent.CompletableFuture;

/** Steps of agents that happen as a whole or not at all. */
public final class Commits {
  private final Calls calls;
  private final String fleet;

  Commits(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /** All or nothing; call, fleet, agent and epoch are set by this call. */
  public CompletableFuture<CommitResponse> commit(AgentEpoch agent, CommitRequest request) {
    CommitRequest traced = calls.references().slim(Traced.commit(request));
    return calls.mutate(
        CommitsGrpc.getCommitMethod(),
        call ->
            traced.toBuilder()
                .setCall(call)
                .setFleet(fleet)
                .setAgentId(agent.agentId())
                .setEpoch(agent.epoch())
                .build(),
        0);
  }

  /** Steps that were taken apart; sets the fleet. Each counts once, however often it is sent. */
  public CompletableFuture<MergeStepsResponse> merge(MergeStepsRequest request) {
    return calls.write(
        CommitsGrpc.getMergeStepsMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getAllowApart());
  }
}
