package io.caxton.server.grpc.multiplex;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.atomic.AtomicBoolean;

/** One request of a {@link CallStream}, as its handler and the interceptors see it. */
final class StreamedCall<Q, R> extends ServerCall<Q, R> {
  private final CallStream stream;
  private final long id;
  private final ServerMethodDefinition<Q, R> handler;
  private final AtomicBoolean ended = new AtomicBoolean();

  StreamedCall(CallStream stream, long id, ServerMethodDefinition<Q, R> handler) {
    this.stream = stream;
    this.id = id;
    this.handler = handler;
  }

  void run(ByteString bytes, Metadata headers) {
    try {
      Q request = parse(bytes);
      Listener<Q> listener = handler.getServerCallHandler().startCall(this, headers);
      listener.onMessage(request);
      listener.onHalfClose();
    } catch (RuntimeException e) {
      StatusRuntimeException error = GrpcErrors.of(e);
      close(error.getStatus(), error.getTrailers());
    }
  }

  @SuppressWarnings("unchecked") // The prototype has the method's request type.
  private Q parse(ByteString bytes) {
    Message prototype =
        (Message)
            ((MethodDescriptor.PrototypeMarshaller<Q>) getMethodDescriptor().getRequestMarshaller())
                .getMessagePrototype();
    try {
      return (Q) prototype.getParserForType().parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw RefusedException.invalid(
          "request",
          "is not a serialized "
              + prototype.getDescriptorForType().getName()
              + ": "
              + e.getMessage());
    }
  }

  @Override
  public void sendMessage(R response) {
    if (ended.compareAndSet(false, true)) {
      stream.respond(id, (Message) response);
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (ended.compareAndSet(false, true)) {
      stream.fail(id, status.asRuntimeException(trailers));
    }
  }

  @Override
  public void request(int messages) {}

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public boolean isCancelled() {
    return stream.isClosed();
  }

  @Override
  public Attributes getAttributes() {
    return stream.attributes();
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return handler.getMethodDescriptor();
  }
}
