package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.wait.WaitingRecoveries;
import io.caxton.state.recovery.RecoveryReads;
import io.caxton.state.view.State;
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.BeginRecoveryResponse;
import io.caxton.v1.ExplainRecoveryRequest;
import io.caxton.v1.ExplainRecoveryResponse;
import io.caxton.v1.RecoveriesGrpc;
import io.grpc.stub.StreamObserver;

/** Recoveries over gRPC. */
final class RecoveriesService extends RecoveriesGrpc.RecoveriesImplBase {
  private final WaitingRecoveries waiting;

  RecoveriesService(ReadCalls calls, WaitingRecoveries waiting) {
    this.waiting = waiting;
    calls.scan(RecoveriesGrpc.getExplainRecoveryMethod(), RecoveriesService::explain);
  }

  @Override
  public void beginRecovery(
      BeginRecoveryRequest request, StreamObserver<BeginRecoveryResponse> call) {
    UnaryReplies.send(
        call,
        () ->
            waiting
                .begin(request, UnaryReplies.cancelled(call))
                .thenApply(result -> result.reply().getBeginRecovery()));
  }

  private static ExplainRecoveryResponse.Builder explain(
      State state, ExplainRecoveryRequest request) {
    if (state.agent(request.getFleet(), request.getAgentId()).isEmpty()) {
      throw RefusedException.notFound("agent", request.getAgentId());
    }
    return RecoveryReads.explain(state, request).toBuilder();
  }
}
