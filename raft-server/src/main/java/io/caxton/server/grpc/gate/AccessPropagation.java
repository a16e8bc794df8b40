package io.caxton.server.grpc.gate;

import io.caxton.server.access.CallPolicies;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.error.Fatal;
import io.caxton.server.peer.PeerViews;
import io.caxton.v1.NodeAddress;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Holds the response to a change of access until the reachable members have applied it, so that a
 * new token works on any node immediately.
 */
public record AccessPropagation(
    String selfId,
    Consensus consensus,
    LongSupplier position,
    PeerViews peers,
    Executor blocking,
    ServerInterceptor inner)
    implements ServerInterceptor {
  private static final long WAIT_MILLIS = 1_000;
  private static final long POLL_NANOS = 20_000_000;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    boolean changes = CallPolicies.of(call.getMethodDescriptor()).getChangesAccess();
    return inner.interceptCall(changes ? held(call) : call, headers, next);
  }

  private <Q, R> ServerCall<Q, R> held(ServerCall<Q, R> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        if (status.isOk()) {
          appliedEverywhere()
              .whenComplete(Fatal.guard((done, failure) -> call.close(status, trailers)));
        } else {
          call.close(status, trailers);
        }
      }
    };
  }

  private CompletableFuture<Void> appliedEverywhere() {
    long target = position.getAsLong();
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS);
    return CompletableFuture.allOf(
            consensus.status().othersThan(selfId).stream()
                .map(
                    peer ->
                        CompletableFuture.runAsync(
                            () -> await(peer, target, deadlineNanos), blocking))
                .toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void await(NodeAddress peer, long target, long deadlineNanos) {
    while (System.nanoTime() - deadlineNanos < 0
        && peers
            .of(peer)
            .filter(node -> node.getReady() && node.getPosition() < target)
            .isPresent()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
