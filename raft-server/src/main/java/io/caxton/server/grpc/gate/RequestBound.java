package io.caxton.server.grpc.gate;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.state.Commands;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Refuses a request that is too large before it is parsed: an empty item is two bytes on the wire
 * and a hundred or more in memory.
 */
public final class RequestBound implements ServerInterceptor {
  private RequestBound() {}

  public static ServerServiceDefinition before(ServerServiceDefinition service) {
    return ServerInterceptors.intercept(
        ServerInterceptors.useInputStreamMessages(service), new RequestBound());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean refused;

      @Override
      @SuppressWarnings("unchecked") // Below the parser all messages are streams.
      public void onMessage(Q message) {
        InputStream request = withLength((InputStream) message);
        int bytes = available(request);
        if (bytes > Commands.REQUEST_BYTES_MAX) {
          refused = true;
          GrpcErrors.close(call, tooLarge(bytes));
        } else if (!refused) {
          super.onMessage((Q) request);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  public static RefusedException tooLarge(int bytes) {
    return RefusedException.invalid(
        "request",
        "is at least "
            + bytes
            + " bytes, but the limit is "
            + Commands.REQUEST_BYTES_MAX
            + ": split it into smaller requests");
  }

  /** A compressed one does not say how long it is. */
  private static InputStream withLength(InputStream request) {
    if (request instanceof KnownLength) {
      return request;
    }
    try {
      return new ByteArrayInputStream(request.readNBytes(Commands.REQUEST_BYTES_MAX + 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int available(InputStream request) {
    try {
      return request.available();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
