package io.caxton.server.grpc;

import io.caxton.server.engine.Engine;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.read.ReferenceScan;
import io.caxton.state.body.BodyReader;
import io.caxton.state.snapshot.Pin;
import io.caxton.state.view.State;
import io.caxton.v1.ListReferencesRequest;
import io.caxton.v1.Reference;
import io.caxton.v1.ReferencesGrpc;
import java.util.List;

/** References over gRPC. */
final class ReferencesService extends ReferencesGrpc.ReferencesImplBase {
  private final BodyReader bodies;
  private final Engine engine;

  ReferencesService(ReadCalls calls, BodyReader bodies, Engine engine) {
    this.engine = engine;
    this.bodies = bodies;
    calls.list(ReferencesGrpc.getListReferencesMethod(), this::listReferences);
  }

  private List<Reference> listReferences(State state, ListReferencesRequest request) {
    try (Pin open = engine.keepFilesOpen()) {
      return new ReferenceScan(bodies).of(state);
    }
  }
}
