package io.caxton.server.grpc.apart;

import io.caxton.server.apart.Apart;
import io.caxton.server.apart.Merger;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.state.Commands;
import io.caxton.state.commit.CommitChecks;
import io.caxton.v1.Apartness;
import io.caxton.v1.Applied;
import io.caxton.v1.CommitsGrpc;
import io.caxton.v1.KeptCall;
import io.caxton.v1.KeptStep;
import io.caxton.v1.MergeStepsRequest;
import io.caxton.v1.MergeStepsResponse;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** Steps over gRPC; a commit itself is only proposed. */
public final class CommitsService extends CommitsGrpc.CommitsImplBase {
  /** A step may be as large as a call, and is wrapped here. */
  private static final int BYTES_MAX = Commands.REQUEST_BYTES_MAX + 1_024;

  private final Apart apart;
  private final Merger merger;

  public CommitsService(Apart apart, Merger merger) {
    this.apart = apart;
    this.merger = merger;
  }

  @Override
  public void mergeSteps(MergeStepsRequest request, StreamObserver<MergeStepsResponse> call) {
    UnaryReplies.send(
        call,
        () -> {
          MergeStepsRequest steps = checked(request);
          boolean merges =
              steps.getStepsList().stream()
                  .noneMatch(step -> step.getCommit().hasExpectedLastSeq());
          Optional<Apartness> part = apart.now().filter(now -> request.getAllowApart() && merges);
          MergeStepsResponse.Builder response = MergeStepsResponse.newBuilder();
          return part.isPresent()
              ? apart
                  .keep(KeptCall.newBuilder().setSteps(steps).build(), part.get())
                  .thenApply(kept -> response.setApart(kept).build())
              : merger
                  .merge(steps)
                  .thenApply(
                      result ->
                          response
                              .setApplied(Applied.newBuilder().setPosition(result.position()))
                              .build());
        });
  }

  private static MergeStepsRequest checked(MergeStepsRequest request) {
    if (request.getSerializedSize() > BYTES_MAX) {
      throw RefusedException.invalid(
          "request",
          "is "
              + request.getSerializedSize()
              + " bytes, but the limit is "
              + Commands.REQUEST_BYTES_MAX
              + ": split it into smaller requests");
    }
    RefusedException.throwIf(CommitChecks.check(request));
    MergeStepsRequest.Builder steps = request.toBuilder();
    for (KeptStep.Builder step : steps.getStepsBuilderList()) {
      step.getCommitBuilder().clearCall().setFleet(request.getFleet());
      step.setMalformed(CommitChecks.malformed(step.getCommit()));
    }
    return steps.build();
  }
}
