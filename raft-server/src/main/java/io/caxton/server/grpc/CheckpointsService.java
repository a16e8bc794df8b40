package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.stream.BodyStreams;
import io.caxton.server.read.AnswerBudget;
import io.caxton.state.view.State;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.CheckpointsGrpc;
import io.caxton.v1.ListCheckpointsRequest;
import io.caxton.v1.ListCheckpointsResponse;
import io.caxton.v1.LoadCheckpointRequest;
import io.caxton.v1.LoadCheckpointResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** Checkpoints over gRPC. */
final class CheckpointsService extends CheckpointsGrpc.CheckpointsImplBase {
  private final BodyStreams streams;

  CheckpointsService(ReadCalls calls, BodyStreams streams) {
    this.streams = streams;
    calls.lookUp(CheckpointsGrpc.getListCheckpointsMethod(), CheckpointsService::listCheckpoints);
  }

  @Override
  public void loadCheckpoint(
      LoadCheckpointRequest request, StreamObserver<LoadCheckpointResponse> call) {
    streams.checkpoint(
        (ServerCallStreamObserver<LoadCheckpointResponse>) call,
        request,
        state -> wanted(state, request));
  }

  private static Checkpoint wanted(State state, LoadCheckpointRequest request) {
    long version = request.getVersion();
    return newestFirst(state, request.getFleet(), request.getAgentId()).stream()
        .filter(c -> version == 0 ? c.getDamage().isEmpty() : c.getVersion() == version)
        .findFirst()
        .orElseThrow(
            () ->
                RefusedException.notFound(
                    "checkpoint of " + request.getAgentId(),
                    version == 0 ? "(restorable)" : Long.toUnsignedString(version)));
  }

  private static ListCheckpointsResponse.Builder listCheckpoints(
      State state, ListCheckpointsRequest request) {
    return ListCheckpointsResponse.newBuilder()
        .addAllCheckpoints(fitting(newestFirst(state, request.getFleet(), request.getAgentId())));
  }

  /** All of them, but without the names of what was open where one answer does not take them. */
  static List<Checkpoint> fitting(List<Checkpoint> checkpoints) {
    AnswerBudget budget = new AnswerBudget();
    return checkpoints.stream()
        .map(
            checkpoint ->
                budget.takes(checkpoint)
                    ? checkpoint
                    : checkpoint.toBuilder()
                        .clearOpenConversations()
                        .clearUnfinishedTasks()
                        .build())
        .toList();
  }

  private static List<Checkpoint> newestFirst(State state, String fleet, String agentId) {
    if (state.agent(fleet, agentId).isEmpty()) {
      throw RefusedException.notFound("agent", agentId);
    }
    return state.checkpoints(fleet, agentId).reversed();
  }
}
