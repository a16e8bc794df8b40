package io.caxton.server.training;

import com.google.protobuf.Message;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.StreamCallsRequest;
import io.caxton.v1.StreamCallsResponse;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A stream of calls, as the Java client uses under load. */
final class TrainingStream implements StreamObserver<StreamCallsResponse>, AutoCloseable {
  private static final int TIMEOUT_SECONDS = 30;

  private final Map<Long, CompletableFuture<StreamCallsResponse>> open = new ConcurrentHashMap<>();
  private final StreamObserver<StreamCallsRequest> requests;
  private long lastId;

  TrainingStream(ManagedChannel channel) {
    requests = MultiplexerGrpc.newStub(channel).streamCalls(this);
  }

  <Q extends Message, R> CompletableFuture<R> send(MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<StreamCallsResponse> response = new CompletableFuture<>();
    open.put(++lastId, response);
    requests.onNext(
        StreamCallsRequest.newBuilder()
            .setId(lastId)
            .setMethod(method.getFullMethodName())
            .setRequest(request.toByteString())
            .build());
    return response
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .thenApply(
            received -> {
              if (received.hasStatus()) {
                throw new IllegalStateException(received.getStatus().toStringUtf8());
              }
              return method.parseResponse(received.getResponse().newInput());
            });
  }

  @Override
  public void onNext(StreamCallsResponse response) {
    if (response.getId() != 0) {
      open.remove(response.getId()).complete(response);
    }
  }

  @Override
  public void onError(Throwable failure) {
    open.values().forEach(response -> response.completeExceptionally(failure));
  }

  @Override
  public void onCompleted() {}

  @Override
  public void close() {
    requests.onCompleted();
  }
}
