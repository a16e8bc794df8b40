package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.wait.Grants;
import io.caxton.state.agent.AgentReads;
import io.caxton.v1.AgentsGrpc;
import io.caxton.v1.Command;
import io.caxton.v1.GetAgentRequest;
import io.caxton.v1.GetAgentResponse;
import io.caxton.v1.ListAgentsRequest;
import io.caxton.v1.ListAgentsResponse;
import io.caxton.v1.RenewAgentsRequest;
import io.caxton.v1.RenewAgentsResponse;
import io.grpc.stub.StreamObserver;

/** The agent registry over gRPC. */
final class AgentsService extends AgentsGrpc.AgentsImplBase {
  private final Writes writes;
  private final Reads reads;

  AgentsService(Writes writes, Reads reads) {
    this.writes = writes;
    this.reads = reads;
  }

  @Override
  public void renewAgents(RenewAgentsRequest request, StreamObserver<RenewAgentsResponse> call) {
    Command command = Principal.command().setRenewAgents(request).build();
    writes.answer(call, command, Grants::ofRenewal);
  }

  @Override
  public void getAgent(GetAgentRequest request, StreamObserver<GetAgentResponse> call) {
    String fleet = request.getFleet();
    String id = request.getAgentId();
    reads.answer(
        call,
        request,
        request.getRead(),
        (state, info) ->
            GetAgentResponse.newBuilder()
                .setInfo(info)
                .setAgent(
                    state
                        .agent(fleet, id)
                        .orElseThrow(() -> RefusedException.notFound("agent", id)))
                .setRunningTasks(state.runningTasks(fleet, id))
                .build());
  }

  @Override
  public void listAgents(ListAgentsRequest request, StreamObserver<ListAgentsResponse> call) {
    reads.answerPage(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        state -> AgentReads.list(state, request),
        slice ->
            ListAgentsResponse.newBuilder()
                .setInfo(slice.info())
                .addAllAgents(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }
}
