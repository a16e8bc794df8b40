package io.caxton.server.grpc.gate;

import io.caxton.v1.ClusterGrpc;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Turns GetNode into a long poll on request. Clients that poll rapidly use the CPU time that an
 * election needs. The request is a header, because older servers reject unknown fields.
 */
public final class LeadershipWait implements ServerInterceptor {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("caxton-await-leadership", Metadata.ASCII_STRING_MARSHALLER);
  private static final long WAIT_MILLIS = 200;
  private static final long CHECK_MILLIS = 5;
  private final BooleanSupplier readyLeader;
  private final Executor executor;
  private final ServerInterceptor inner;

  /** Shared by all waiting calls. Guarded by this. */
  private CompletableFuture<Void> wait = CompletableFuture.completedFuture(null);

  public LeadershipWait(BooleanSupplier readyLeader, Executor executor, ServerInterceptor inner) {
    this.readyLeader = readyLeader;
    this.executor = executor;
    this.inner = inner;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> service = inner.interceptCall(call, headers, next);
    if (!headers.containsKey(HEADER)
        || !call.getMethodDescriptor()
            .getFullMethodName()
            .equals(ClusterGrpc.getGetNodeMethod().getFullMethodName())
        || readyLeader.getAsBoolean()) {
      return service;
    }
    return new SimpleForwardingServerCallListener<>(service) {
      @Override
      public void onHalfClose() {
        currentWait().thenRunAsync(service::onHalfClose, executor);
      }
    };
  }

  private synchronized CompletableFuture<Void> currentWait() {
    if (wait.isDone()) {
      wait =
          new CompletableFuture<Void>().completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS);
      check(wait);
    }
    return wait;
  }

  private void check(CompletableFuture<Void> waiting) {
    if (readyLeader.getAsBoolean()) {
      waiting.complete(null);
    } else if (!waiting.isDone()) {
      CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, executor)
          .execute(() -> check(waiting));
    }
  }
}
