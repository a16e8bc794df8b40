package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.state.saga.SagaReads;
import io.caxton.state.view.State;
import io.caxton.v1.GetSagaRequest;
import io.caxton.v1.GetSagaResponse;
import io.caxton.v1.SagasGrpc;

/** Sagas over gRPC. */
final class SagasService extends SagasGrpc.SagasImplBase {
  SagasService(ReadCalls calls) {
    calls.lookUp(SagasGrpc.getGetSagaMethod(), SagasService::getSaga);
    calls.table(SagasGrpc.getListSagasMethod(), SagaReads::list);
  }

  private static GetSagaResponse.Builder getSaga(State state, GetSagaRequest request) {
    return GetSagaResponse.newBuilder()
        .setSaga(
            state
                .saga(request.getFleet(), request.getSagaId())
                .orElseThrow(() -> RefusedException.notFound("saga", request.getSagaId())));
  }
}
