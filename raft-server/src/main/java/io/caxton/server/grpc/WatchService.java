package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.error.Fatal;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.stream.StreamLimit;
import io.caxton.server.grpc.stream.WatchHub;
import io.caxton.server.grpc.stream.WatchStream;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import io.caxton.v1.WatchesGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The change feed over gRPC; any node serves it. */
final class WatchService extends WatchesGrpc.WatchesImplBase {
  private final WatchHub hub;
  private final StreamLimit limit;
  private final BiFunction<Principal, String, CompletableFuture<Long>> clusterPosition;

  WatchService(
      WatchHub hub,
      StreamLimit limit,
      BiFunction<Principal, String, CompletableFuture<Long>> clusterPosition) {
    this.clusterPosition = clusterPosition;
    this.hub = hub;
    this.limit = limit;
  }

  private CompletableFuture<Long> askPosition(Principal caller, String fleet) {
    CompletableFuture<Long> position = clusterPosition.apply(caller, fleet);
    position.whenComplete(Fatal.guard((known, failure) -> hub.signal()));
    return position;
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
    ServerCallStreamObserver<WatchResponse> call =
        (ServerCallStreamObserver<WatchResponse>) observer;
    try {
      Reads.check(request);
      limit.enter();
    } catch (RuntimeException e) {
      call.onError(GrpcErrors.of(e));
      return;
    }
    Principal caller = Principal.current();
    WatchStream stream =
        new WatchStream(request, call, hub.feed(), () -> askPosition(caller, request.getFleet()));
    call.setOnCancelHandler(
        () -> {
          if (hub.remove(stream)) {
            limit.leave();
          }
        });
    call.setOnReadyHandler(hub::signal);
    hub.add(
        stream,
        () -> {
          if (hub.remove(stream)) {
            limit.leave();
          }
        });
  }
}
