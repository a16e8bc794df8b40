package io.caxton.server.grpc.gate;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.MessageLite;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.read.ResponseMemory;
import io.caxton.v1.AwaitTaskRequest;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.concurrent.TimeoutException;

/** Applies {@link ResponseMemory} to gRPC calls. */
public final class ResponseBound extends ServerStreamTracer.Factory {
  private static final Context.Key<Context.CancellableContext> STREAM = Context.key("stream");

  /** Closing a call waits for the client to read. Only cancelling its context resets the stream. */
  private static final ServerStreamTracer CANCELLABLE =
      new ServerStreamTracer() {
        @Override
        public Context filterContext(Context context) {
          Context.CancellableContext stream = context.withCancellation();
          return stream.withValue(STREAM, stream);
        }
      };

  private final ResponseMemory memory;

  public ResponseBound(ResponseMemory memory) {
    this.memory = memory;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return CANCELLABLE;
  }

  /** An interceptor that counts what the transport has not sent. The server needs this factory. */
  public <Q, R> ServerCall.Listener<Q> count(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Context.CancellableContext stream = STREAM.get();
    ResponseMemory.Hold unread =
        memory.hold(() -> stream.cancel(new TimeoutException("the client stopped reading")));
    boolean unary = call.getMethodDescriptor().getType().serverSendsOneMessage();
    ServerCall<Q, R> counted =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(R message) {
            super.sendMessage(message);
            if (unary ? size(message) >= ResponseMemory.SMALL_BYTES : !call.isReady()) {
              unread.add(size(message));
              if (!unary && call.isReady()) {
                unread.clear();
              }
            }
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
      @Override
      public void onReady() {
        if (!unary && call.isReady()) {
          unread.clear();
        }
        super.onReady();
      }

      @Override
      public void onComplete() {
        unread.close();
        super.onComplete();
      }

      @Override
      public void onCancel() {
        unread.close();
        super.onCancel();
      }
    };
  }

  /** An interceptor that replaces the response of a read with OVERLOADED if it does not fit. */
  public <Q, R> ServerCall.Listener<Q> admit(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          private boolean rejected;

          @Override
          public void sendMessage(R message) {
            rejected = !memory.admits(size(message)) && isUnaryRead(call.getMethodDescriptor());
            if (!rejected) {
              super.sendMessage(message);
            }
          }

          @Override
          public void close(Status status, Metadata trailers) {
            if (rejected) {
              GrpcErrors.close(call, ResponseMemory.full());
            } else {
              super.close(status, trailers);
            }
          }
        },
        headers);
  }

  private static boolean isUnaryRead(MethodDescriptor<?, ?> method) {
    Descriptor request =
        ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
            .getMethodDescriptor()
            .getInputType();
    return method.getType() == MethodDescriptor.MethodType.UNARY
        && (request.findFieldByName("read") != null
            || request.equals(AwaitTaskRequest.getDescriptor()));
  }

  private static int size(Object message) {
    return ((MessageLite) message).getSerializedSize();
  }
}
