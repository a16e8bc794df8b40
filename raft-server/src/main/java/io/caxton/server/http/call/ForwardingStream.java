package io.caxton.server.http.call;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.StreamCallsRequest;
import io.caxton.v1.StreamCallsResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Carries the forwarded writes of one caller to the leader, which costs less than a gRPC call for
 * each. Thread-safe.
 */
final class ForwardingStream extends ClientCall.Listener<StreamCallsResponse> {
  /** Below the leader's limit. */
  private static final int CALLS_MAX = 4_096;

  private final ClientCall<StreamCallsRequest, StreamCallsResponse> call;
  private final Map<Long, Answers> open = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private final Executor sender = MoreExecutors.newSequentialExecutor(Runnable::run);
  private volatile Set<String> methods = Set.of();
  private volatile boolean closed;
  private volatile boolean broken;

  private ForwardingStream(Channel leader) {
    call = leader.newCall(MultiplexerGrpc.getStreamCallsMethod(), CallOptions.DEFAULT);
  }

  static ForwardingStream open(Channel leader, Metadata headers) {
    ForwardingStream stream = new ForwardingStream(leader);
    stream.call.start(stream, headers);
    stream.call.request(1);
    return stream;
  }

  boolean carries(Endpoint endpoint) {
    return !closed
        && call.isReady()
        && open.size() < CALLS_MAX
        && methods.contains(endpoint.method().getFullMethodName());
  }

  /** False for a stream that the leader has rejected, because it would reject the next one too. */
  boolean isBroken() {
    return broken;
  }

  Answers send(Endpoint endpoint, Message request) {
    long id = lastId.incrementAndGet();
    Answers answers =
        new Answers(endpoint) {
          @Override
          void taken() {}

          @Override
          void finished() {}

          @Override
          void cancel() {
            open.remove(id);
          }
        };
    open.put(id, answers);
    StreamCallsRequest message =
        StreamCallsRequest.newBuilder()
            .setId(id)
            .setMethod(endpoint.method().getFullMethodName())
            .setRequest(request.toByteString())
            .build();
    sender.execute(
        () -> {
          if (closed) {
            answers.end(Status.UNAVAILABLE, new Metadata());
          } else {
            call.sendMessage(message);
          }
        });
    return answers;
  }

  /** The calls in flight still get their responses. */
  void close() {
    sender.execute(
        () -> {
          if (!closed) {
            closed = true;
            call.halfClose();
          }
        });
  }

  @Override
  public void onMessage(StreamCallsResponse response) {
    if (response.getMethodsCount() > 0) {
      methods = Set.copyOf(response.getMethodsList());
    }
    Answers answers = open.remove(response.getId());
    if (answers != null) {
      deliver(response, answers);
    }
    call.request(1);
  }

  private static void deliver(StreamCallsResponse response, Answers answers) {
    try {
      if (response.hasStatus()) {
        StatusRuntimeException error =
            StatusProto.toStatusRuntimeException(
                com.google.rpc.Status.parseFrom(response.getStatus()));
        answers.end(error.getStatus(), error.getTrailers());
      } else {
        answers.add(answers.endpoint.method().parseResponse(response.getResponse().newInput()));
        answers.end(Status.OK, new Metadata());
      }
    } catch (InvalidProtocolBufferException | StatusRuntimeException unreadable) {
      answers.end(Status.INTERNAL, new Metadata());
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    closed = true;
    broken = !methods.isEmpty() || status.getCode() == Status.Code.UNAVAILABLE;
    // Whatever ended the stream, its calls may have been applied.
    open.values().forEach(answers -> answers.end(Status.UNAVAILABLE, new Metadata()));
  }
}
