package io.caxton.server.grpc;

import io.caxton.server.engine.Engine;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.read.ReferenceScan;
import io.caxton.state.body.BodyReader;
import io.caxton.state.snapshot.Pin;
import io.caxton.v1.ListReferencesRequest;
import io.caxton.v1.ListReferencesResponse;
import io.caxton.v1.ReferencesGrpc;
import io.grpc.stub.StreamObserver;

/** References over gRPC. */
final class ReferencesService extends ReferencesGrpc.ReferencesImplBase {
  private final Reads reads;
  private final BodyReader bodies;
  private final Engine engine;

  ReferencesService(Reads reads, BodyReader bodies, Engine engine) {
    this.engine = engine;
    this.reads = reads;
    this.bodies = bodies;
  }

  @Override
  public void listReferences(
      ListReferencesRequest request, StreamObserver<ListReferencesResponse> call) {
    reads.answerPage(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        state -> {
          try (Pin open = engine.keepFilesOpen()) {
            return new ReferenceScan(bodies).of(state);
          }
        },
        slice ->
            ListReferencesResponse.newBuilder()
                .setInfo(slice.info())
                .addAllReferences(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }
}
