package io.caxton.server.grpc.call;

import io.caxton.v1.CommitsGrpc;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.JournalsGrpc;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.TasksGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a call's handler runs. The frequent ones that only check and propose stay on the network
 * thread: by way of a pool a call changes threads three times before its handler begins.
 */
public final class CallThreads implements ServerCallExecutorSupplier {
  private static final Set<String> ON_NETWORK_THREAD =
      Stream.of(
              TasksGrpc.getSubmitTasksMethod(),
              TasksGrpc.getStreamGrantsMethod(),
              TasksGrpc.getCompleteTasksMethod(),
              TasksGrpc.getAwaitTaskMethod(),
              TasksGrpc.getExecuteTaskMethod(),
              TasksGrpc.getReleaseTasksMethod(),
              CommitsGrpc.getCommitMethod(),
              DocumentsGrpc.getWriteDocumentsMethod(),
              DocumentsGrpc.getGetDocumentsMethod(),
              DocumentsGrpc.getListDocumentsMethod(),
              MultiplexerGrpc.getStreamCallsMethod(),
              JournalsGrpc.getAppendEventsMethod(),
              RunsGrpc.getAdvanceRunsMethod(),
              NodeGrpc.getGetTermMethod())
          .map(MethodDescriptor::getFullMethodName)
          .collect(Collectors.toUnmodifiableSet());

  private final Executor pool;

  public CallThreads(Executor pool) {
    this.pool = pool;
  }

  /** Null is gRPC's word for the server's own executor. */
  @Override
  public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
    return ON_NETWORK_THREAD.contains(call.getMethodDescriptor().getFullMethodName()) ? null : pool;
  }
}
