package io.caxton.server.grpc;

import io.caxton.server.error.StartException;
import io.caxton.server.grpc.call.CallThreads;
import io.caxton.server.grpc.gate.RequestBound;
import io.caxton.server.grpc.gate.ResponseBound;
import io.caxton.server.grpc.multiplex.MultiplexerService;
import io.caxton.server.read.ResponseMemory;
import io.caxton.v1.ServiceHealth;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The client port: services, health and reflection. */
public final class GrpcServer implements AutoCloseable {
  /** Above what a request may have, so that one that is too large is told so in our words. */
  private static final int MESSAGE_BYTES_MAX = 4 << 20;

  private static final int FLOW_WINDOW_BYTES = 1 << 20;
  private static final int CALLS_PER_CONNECTION_MAX = 10_000;

  /** A client that went away without a word holds its streams for so long, and half of it more. */
  private static final long KEEP_ALIVE_MILLIS = 20_000;

  private final InetSocketAddress address;
  private final Server server;
  private final HealthStatusManager health = new HealthStatusManager();

  public GrpcServer(
      InetSocketAddress address,
      ServerCredentials credentials,
      Executor executor,
      List<BindableService> services,
      ServerInterceptor gate) {
    this(address, credentials, executor, services, gate, KEEP_ALIVE_MILLIS);
  }

  GrpcServer(
      InetSocketAddress address,
      ServerCredentials credentials,
      Executor executor,
      List<BindableService> services,
      ServerInterceptor gate,
      long keepAliveMillis) {
    this.address = address;
    CallThreads threads = new CallThreads(executor);
    ResponseBound responses = new ResponseBound(ResponseMemory.PROCESS);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address, credentials)
            .directExecutor()
            .addStreamTracerFactory(responses)
            .callExecutor(threads)
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .flowControlWindow(FLOW_WINDOW_BYTES)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
            .keepAliveTime(keepAliveMillis, TimeUnit.MILLISECONDS)
            .keepAliveTimeout(keepAliveMillis / 2, TimeUnit.MILLISECONDS)
            .permitKeepAliveTime(500, TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addService(health.getHealthService())
            .addService(ProtoReflectionServiceV1.newInstance());
    List<ServerServiceDefinition> gated =
        services.stream()
            .map(service -> ServerInterceptors.intercept(service, gate, responses::admit))
            .toList();
    gated.forEach(
        service ->
            builder.addService(
                RequestBound.before(ServerInterceptors.intercept(service, responses::count))));
    builder.addService(
        ServerInterceptors.intercept(
            new MultiplexerService(gated, threads), gate, responses::count));
    this.server = builder.build();
    serving(false);
  }

  /** Takes the port. Every call may come from here on. */
  public void start() {
    try {
      server.start();
    } catch (IOException e) {
      throw new StartException(
          "cannot listen on client-address = "
              + address
              + " ("
              + rootMessage(e)
              + "): is another node running there? Stop it or choose another port",
          e);
    }
  }

  /** Says to load balancers and scripts whether this node serves. */
  public void serving(boolean serving) {
    health.setStatus(
        HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
        serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /** The same of each service, under its name. */
  public void serving(List<ServiceHealth> services) {
    for (ServiceHealth one : services) {
      health.setStatus(
          one.getService(), one.getServing() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }
  }

  public int port() {
    return server.getPort();
  }

  /** Lets calls under way finish for a moment, then ends them. */
  @Override
  public void close() {
    health.enterTerminalState();
    server.shutdown();
    try {
      if (!server.awaitTermination(500, TimeUnit.MILLISECONDS)) {
        server.shutdownNow();
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }

  private static String rootMessage(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root.getMessage();
  }
}
