package io.caxton.server.grpc.multiplex;

import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.StreamCallsRequest;
import io.caxton.v1.StreamCallsResponse;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * One client's stream of calls. It limits the memory that a client that does not read can occupy.
 * Thread-safe.
 */
final class CallStream extends ServerCall.Listener<StreamCallsRequest> {
  static final int UNREAD_BYTES_MAX = 16 << 20;
  private static final int PAUSE_BYTES = 1 << 20;
  private static final int CALLS_MAX = 10_000;

  /** What the transport holds for each queued message, apart from its bytes. */
  private static final int MESSAGE_BYTES = 256;

  private final ServerCall<StreamCallsRequest, StreamCallsResponse> call;
  private final BiConsumer<CallStream, StreamCallsRequest> dispatch;
  private final AtomicInteger running = new AtomicInteger();
  private volatile boolean closed;

  // Guarded by this.
  private long unreadBytes;
  private boolean paused;
  private boolean halfClosed;

  CallStream(
      ServerCall<StreamCallsRequest, StreamCallsResponse> call,
      BiConsumer<CallStream, StreamCallsRequest> dispatch) {
    this.call = call;
    this.dispatch = dispatch;
  }

  CallStream open(Collection<String> methods) {
    call.sendHeaders(new Metadata());
    call.sendMessage(StreamCallsResponse.newBuilder().addAllMethods(methods).build());
    call.request(1);
    return this;
  }

  @Override
  public void onMessage(StreamCallsRequest request) {
    try {
      if (running.incrementAndGet() > CALLS_MAX) {
        throw RefusedException.retryLater(
            ErrorReason.OVERLOADED,
            "this stream has reached its limit of " + CALLS_MAX + " concurrent calls",
            100);
      }
      dispatch.accept(this, request);
    } catch (RefusedException rejected) {
      fail(request.getId(), GrpcErrors.of(rejected));
    }
    if (!pauseIfBehind()) {
      call.request(1);
    }
  }

  private synchronized boolean pauseIfBehind() {
    paused = unreadBytes > PAUSE_BYTES && !call.isReady();
    return paused;
  }

  @Override
  public void onReady() {
    boolean resume;
    synchronized (this) {
      if (!call.isReady()) {
        return;
      }
      resume = paused;
      paused = false;
      unreadBytes = 0;
    }
    if (resume) {
      call.request(1);
    }
  }

  synchronized void respond(long id, Message response) {
    if (unreadBytes > UNREAD_BYTES_MAX) {
      fail(
          id,
          GrpcErrors.of(
              RefusedException.of(
                  ErrorReason.OUTCOME_UNKNOWN,
                  "the response was dropped because the client is not reading its stream; send the"
                      + " same request again")));
    } else {
      send(StreamCallsResponse.newBuilder().setId(id).setResponse(response.toByteString()).build());
    }
  }

  void fail(long id, StatusRuntimeException error) {
    send(
        StreamCallsResponse.newBuilder()
            .setId(id)
            .setStatus(StatusProto.fromThrowable(error).toByteString())
            .build());
  }

  private synchronized void send(StreamCallsResponse response) {
    running.decrementAndGet();
    if (!closed) {
      call.sendMessage(response);
      unreadBytes = call.isReady() ? 0 : unreadBytes + response.getSerializedSize() + MESSAGE_BYTES;
      closeIfDone();
    }
  }

  @Override
  public synchronized void onHalfClose() {
    halfClosed = true;
    closeIfDone();
  }

  private void closeIfDone() {
    if (halfClosed && running.get() == 0 && !closed) {
      closed = true;
      call.close(Status.OK, new Metadata());
    }
  }

  @Override
  public void onCancel() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  Attributes attributes() {
    return call.getAttributes();
  }
}
