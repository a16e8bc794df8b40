package io.caxton.server.grpc.call;

import io.caxton.server.access.CallPolicies;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import java.util.concurrent.Executor;

/**
 * Where a call's handler runs. The frequent ones that only check and propose stay on the network
 * thread: by way of a pool a call changes threads three times before its handler begins.
 */
public final class CallThreads implements ServerCallExecutorSupplier {

  private final Executor pool;

  public CallThreads(Executor pool) {
    this.pool = pool;
  }

  /** Null is gRPC's word for the server's own executor. */
  @Override
  public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
    return CallPolicies.of(call.getMethodDescriptor()).getNetworkThread() ? null : pool;
  }
}
