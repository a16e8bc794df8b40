package io.caxton.client.node;

import io.caxton.client.failure.GrpcErrors;
import io.caxton.v1.ErrorReason;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Sends an API token with each call.
 *
 * @param mayLeaveHost true if connections use TLS, or the user has allowed plaintext
 */
public record TokenCredentials(TokenSource source, boolean mayLeaveHost) {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1]):\\d+");

  /** Returns why the token must not be sent to this address, or empty if it may be. */
  Optional<String> objection(String address) {
    return mayLeaveHost || LOOPBACK.matcher(address).matches()
        ? Optional.empty()
        : Optional.of(
            "the token is not sent to "
                + address
                + " without TLS; configure TLS, or set CAXTON_TOKEN_PLAINTEXT=true if the network"
                + " is encrypted in another way");
  }

  ClientInterceptor interceptorFor(String address) {
    Optional<String> objection = objection(address);
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<R> listener, Metadata headers) {
            String secret = source.secret();
            if (objection.isEmpty()) {
              headers.put(AUTHORIZATION, "Bearer " + secret);
            }
            super.start(handlingRejection(listener, secret, objection), headers);
          }
        };
      }
    };
  }

  private <R> ClientCall.Listener<R> handlingRejection(
      ClientCall.Listener<R> listener, String secret, Optional<String> objection) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onClose(Status status, Metadata trailers) {
        if (status.getCode() != Status.Code.UNAUTHENTICATED) {
          super.onClose(status, trailers);
          return;
        }
        StatusRuntimeException error =
            objection
                .map(why -> GrpcErrors.of(ErrorReason.UNAUTHENTICATED, why))
                .or(() -> retryIfReplaced(secret))
                .orElseGet(() -> status.asRuntimeException(trailers));
        super.onClose(error.getStatus(), error.getTrailers());
      }
    };
  }

  /**
   * Returns an error that calls and streams retry, if the file no longer has the rejected token.
   */
  Optional<StatusRuntimeException> retryIfReplaced(String rejected) {
    source.refresh();
    return source.secret().equals(rejected)
        ? Optional.empty()
        : Optional.of(GrpcErrors.of(ErrorReason.NOT_READY, "the token was replaced"));
  }
}
