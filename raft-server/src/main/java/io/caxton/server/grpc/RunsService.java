package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.stream.BodyStreams;
import io.caxton.server.grpc.stream.PartSource;
import io.caxton.state.run.RunReads;
import io.caxton.state.view.State;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListEffectsResponse;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.ReadPartsResponse;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunsGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.stream.Stream;

/** Runs over gRPC. */
final class RunsService extends RunsGrpc.RunsImplBase {
  private final Reads reads;
  private final BodyStreams bodies;

  RunsService(Reads reads, BodyStreams bodies) {
    this.reads = reads;
    this.bodies = bodies;
  }

  @Override
  public void listEffects(ListEffectsRequest request, StreamObserver<ListEffectsResponse> call) {
    (RunReads.isOfOneRun(request) ? reads.prompt() : reads)
        .answerStream(
            call,
            request,
            request.toBuilder().clearPage().clearRead().build(),
            request.getPage(),
            request.getRead(),
            state -> effects(state, request),
            slice ->
                ListEffectsResponse.newBuilder()
                    .setInfo(slice.info())
                    .addAllEffects(slice.items())
                    .setNextPageToken(slice.nextToken())
                    .build());
  }

  private static Stream<RecordedEffect> effects(State state, ListEffectsRequest request) {
    if (request.hasTaskId() && state.task(request.getFleet(), request.getTaskId()).isEmpty()) {
      throw RefusedException.notFound("task", request.getTaskId());
    }
    return RunReads.effects(state.fleet(request.getFleet()), request);
  }

  @Override
  public void readParts(ReadPartsRequest request, StreamObserver<ReadPartsResponse> call) {
    bodies.sequence(
        (ServerCallStreamObserver<ReadPartsResponse>) call,
        request,
        request.getRead(),
        new PartSource(request),
        new BodyStreams.Span(request.getFromSeq(), 0, true));
  }
}
