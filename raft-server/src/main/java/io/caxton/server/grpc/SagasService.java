package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.state.saga.SagaReads;
import io.caxton.v1.GetSagaRequest;
import io.caxton.v1.GetSagaResponse;
import io.caxton.v1.ListSagasRequest;
import io.caxton.v1.ListSagasResponse;
import io.caxton.v1.SagasGrpc;
import io.grpc.stub.StreamObserver;

/** Sagas over gRPC. */
final class SagasService extends SagasGrpc.SagasImplBase {
  private final Reads reads;

  SagasService(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void getSaga(GetSagaRequest request, StreamObserver<GetSagaResponse> call) {
    reads.answer(
        call,
        request,
        request.getRead(),
        (state, info) ->
            GetSagaResponse.newBuilder()
                .setInfo(info)
                .setSaga(
                    state
                        .saga(request.getFleet(), request.getSagaId())
                        .orElseThrow(() -> RefusedException.notFound("saga", request.getSagaId())))
                .build());
  }

  @Override
  public void listSagas(ListSagasRequest request, StreamObserver<ListSagasResponse> call) {
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) -> SagaReads.list(state, request, after),
        slice ->
            ListSagasResponse.newBuilder()
                .setInfo(slice.info())
                .addAllSagas(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }
}
