package io.caxton.server.grpc.multiplex;

import io.caxton.server.access.CallPolicies;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.CallThreads;
import io.caxton.server.grpc.gate.RequestBound;
import io.caxton.state.Commands;
import io.caxton.state.check.Checks;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.StreamCallsRequest;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** Passes the requests of a {@link CallStream} to the handlers of the unary calls. */
public final class MultiplexerService implements BindableService {

  private final Map<String, ServerMethodDefinition<?, ?>> handlers = new LinkedHashMap<>();
  private final CallThreads threads;

  /**
   * @param services with the interceptors that every call has to pass
   */
  public MultiplexerService(List<ServerServiceDefinition> services, CallThreads threads) {
    this.threads = threads;
    services.stream()
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> CallPolicies.of(method.getMethodDescriptor()).getMultiplexed())
        .forEach(method -> handlers.put(method.getMethodDescriptor().getFullMethodName(), method));
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder(MultiplexerGrpc.getServiceDescriptor())
        .addMethod(
            MultiplexerGrpc.getStreamCallsMethod(),
            (call, headers) ->
                new CallStream(call, (stream, request) -> dispatch(stream, request, headers))
                    .open(handlers.keySet()))
        .build();
  }

  private void dispatch(CallStream stream, StreamCallsRequest request, Metadata headers) {
    ServerMethodDefinition<?, ?> handler = handlers.get(request.getMethod());
    if (handler == null) {
      throw RefusedException.invalid(
          "method",
          Checks.shown(request.getMethod())
              + " is not one of the methods in the stream's first message; make a unary call"
              + " instead");
    }
    if (!request.getUnknownFields().isEmpty()) {
      throw RefusedException.of(
          ErrorReason.UNSUPPORTED,
          "the stream message has a field that this server does not support");
    }
    if (request.getRequest().size() > Commands.REQUEST_BYTES_MAX) {
      throw RequestBound.tooLarge(request.getRequest().size());
    }
    StreamedCall<?, ?> call = new StreamedCall<>(stream, request.getId(), handler);
    Executor pool = threads.getExecutor(call, headers);
    if (pool == null) {
      call.run(request.getRequest(), headers);
    } else {
      pool.execute(() -> call.run(request.getRequest(), headers));
    }
  }
}
