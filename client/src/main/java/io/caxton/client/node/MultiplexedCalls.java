package io.caxton.client.node;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.StreamCallsRequest;
import io.caxton.v1.StreamCallsResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends a busy client's calls to one node on a shared stream, once the node has offered one.
 * Thread-safe.
 */
public final class MultiplexedCalls {
  /** A short-lived program would gain less than the stream costs. */
  private static final int CALLS_BEFORE_OPENING = 16;

  /** Below the server's limit, which also counts calls that have timed out here. */
  private static final int CALLS_MAX = 4_096;

  private static final long UNSUPPORTED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record OpenCall<R>(
      MethodDescriptor<?, R> method, StreamObserver<R> observer, long deadlineNanos) {
    @SuppressWarnings("unchecked") // The prototype has the method's response type.
    void respond(
        StreamCallsResponse response,
        Supplier<Optional<StatusRuntimeException>> ifUnauthenticated) {
      try {
        if (response.hasStatus()) {
          StatusRuntimeException error =
              StatusProto.toStatusRuntimeException(
                  com.google.rpc.Status.parseFrom(response.getStatus()));
          boolean unauthenticated = error.getStatus().getCode() == Status.Code.UNAUTHENTICATED;
          observer.onError(unauthenticated ? ifUnauthenticated.get().orElse(error) : error);
          return;
        }
        Message prototype =
            (Message)
                ((MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller())
                    .getMessagePrototype();
        observer.onNext((R) prototype.getParserForType().parseFrom(response.getResponse()));
        observer.onCompleted();
      } catch (InvalidProtocolBufferException e) {
        observer.onError(Status.INTERNAL.withCause(e).asRuntimeException());
      }
    }
  }

  private final Node node;
  private final ClientTimer timer;
  private final Optional<TokenCredentials> token;

  // Guarded by this. Observers are called without the lock.
  private final Map<Long, OpenCall<?>> open = new LinkedHashMap<>();
  private Optional<ClientCall<StreamCallsRequest, StreamCallsResponse>> stream = Optional.empty();
  private Set<String> methods = Set.of();
  private int unaryCalls;
  private long notBeforeNanos;
  private long lastId;
  private String streamSecret = "";

  MultiplexedCalls(Node node, ClientTimer timer, Optional<TokenCredentials> token) {
    this.token = token;
    this.node = node;
    this.timer = timer;
    notBeforeNanos = timer.nanoTime();
  }

  /** Returns false, having sent nothing, if the caller must make a unary call instead. */
  public <Q, R> boolean send(
      MethodDescriptor<Q, R> method, Q request, long timeoutNanos, StreamObserver<R> observer) {
    ClientCall<StreamCallsRequest, StreamCallsResponse> opening;
    synchronized (this) {
      if (methods.contains(method.getFullMethodName()) && open.size() < CALLS_MAX) {
        open.put(++lastId, new OpenCall<>(method, observer, timer.nanoTime() + timeoutNanos));
        stream
            .orElseThrow()
            .sendMessage(
                StreamCallsRequest.newBuilder()
                    .setId(lastId)
                    .setMethod(method.getFullMethodName())
                    .setRequest(((Message) request).toByteString())
                    .build());
        return true;
      }
      if (stream.isPresent()
          || timer.nanoTime() - notBeforeNanos < 0
          || ++unaryCalls < CALLS_BEFORE_OPENING) {
        return false;
      }
      opening = node.channel().newCall(MultiplexerGrpc.getStreamCallsMethod(), CallOptions.DEFAULT);
      stream = Optional.of(opening);
      streamSecret = currentSecret();
    }
    opening.start(new Responses(opening), new Metadata());
    opening.request(1);
    return false;
  }

  private String currentSecret() {
    return token.map(bearer -> bearer.source().secret()).orElse("");
  }

  /** Fails the calls whose time is over, and ends a stream whose token has been replaced. */
  public void tick(long nowNanos) {
    List<OpenCall<?>> overdue = new ArrayList<>();
    Optional<? extends ClientCall<?, ?>> outdated;
    synchronized (this) {
      open.values().removeIf(call -> nowNanos - call.deadlineNanos >= 0 && overdue.add(call));
      outdated = stream.filter(call -> !methods.isEmpty() && !streamSecret.equals(currentSecret()));
      if (outdated.isPresent()) {
        methods = Set.of();
      }
    }
    outdated.ifPresent(call -> call.cancel("the token was replaced", null));
    overdue.forEach(
        call ->
            call.observer.onError(
                Status.DEADLINE_EXCEEDED
                    .withDescription("no response from " + node)
                    .asRuntimeException()));
  }

  private final class Responses extends ClientCall.Listener<StreamCallsResponse> {
    private final ClientCall<?, ?> call;

    Responses(ClientCall<?, ?> call) {
      this.call = call;
    }

    @Override
    public void onMessage(StreamCallsResponse response) {
      OpenCall<?> responded;
      String secret;
      synchronized (MultiplexedCalls.this) {
        if (response.getMethodsCount() > 0) {
          methods = Set.copyOf(response.getMethodsList());
        }
        responded = open.remove(response.getId());
        secret = streamSecret;
      }
      if (responded != null) {
        responded.respond(response, () -> token.flatMap(bearer -> bearer.retryIfReplaced(secret)));
      }
      call.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      List<OpenCall<?>> lost;
      synchronized (MultiplexedCalls.this) {
        lost = List.copyOf(open.values());
        open.clear();
        stream = Optional.empty();
        methods = Set.of();
        unaryCalls = 0;
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
          notBeforeNanos = timer.nanoTime() + UNSUPPORTED_NANOS;
        }
      }
      // Whatever ended the stream, its calls may have been applied.
      Status broken =
          Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause());
      lost.forEach(one -> one.observer.onError(broken.asRuntimeException()));
    }
  }
}
