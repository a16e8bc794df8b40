package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.wait.Grants;
import io.caxton.state.agent.AgentReads;
import io.caxton.state.view.State;
import io.caxton.v1.AgentsGrpc;
import io.caxton.v1.Command;
import io.caxton.v1.GetAgentRequest;
import io.caxton.v1.GetAgentResponse;
import io.caxton.v1.RenewAgentsRequest;
import io.caxton.v1.RenewAgentsResponse;
import io.grpc.stub.StreamObserver;

/** The agent registry over gRPC. */
final class AgentsService extends AgentsGrpc.AgentsImplBase {
  private final Writes writes;

  AgentsService(Writes writes, ReadCalls calls) {
    this.writes = writes;
    calls.lookUp(AgentsGrpc.getGetAgentMethod(), AgentsService::getAgent);
    calls.list(AgentsGrpc.getListAgentsMethod(), AgentReads::list);
  }

  @Override
  public void renewAgents(RenewAgentsRequest request, StreamObserver<RenewAgentsResponse> call) {
    Command command = Principal.command().setRenewAgents(request).build();
    writes.answer(call, command, Grants::ofRenewal);
  }

  private static GetAgentResponse.Builder getAgent(State state, GetAgentRequest request) {
    String fleet = request.getFleet();
    String id = request.getAgentId();
    return GetAgentResponse.newBuilder()
        .setAgent(state.agent(fleet, id).orElseThrow(() -> RefusedException.notFound("agent", id)))
        .setRunningTasks(state.runningTasks(fleet, id));
  }
}
