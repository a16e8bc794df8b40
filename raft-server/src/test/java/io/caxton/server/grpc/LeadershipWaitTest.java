package io.caxton.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.grpc.gate.LeadershipWait;
import io.caxton.server.grpc.gate.LevelGate;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.grpc.BindableService;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class LeadershipWaitTest {
  private final AtomicInteger checks = new AtomicInteger();

  @Test
  void shouldRespondOnceTheNodeLeads() {
    assertThat(ask(true, () -> checks.incrementAndGet() >= 2).getTerm()).isEqualTo(2);
  }

  @Test
  void shouldRespondEventuallyOnAFollower() {
    long began = System.nanoTime();
    assertThat(ask(true, () -> checks.incrementAndGet() < 0).getTerm()).isGreaterThan(1);
    assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(200_000_000);
  }

  @Test
  void shouldNotWaitWithoutTheHeader() {
    assertThat(ask(false, () -> checks.incrementAndGet() < 0).getTerm()).isZero();
  }

  /** The response's term is the number of times that leadership was checked before it. */
  private GetNodeResponse ask(boolean longPoll, BooleanSupplier leads) {
    BindableService service =
        new ClusterGrpc.ClusterImplBase() {
          @Override
          public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> call) {
            call.onNext(GetNodeResponse.newBuilder().setTerm(checks.get()).build());
            call.onCompleted();
          }
        };
    Metadata headers = new Metadata();
    if (longPoll) {
      headers.put(
          Metadata.Key.of("caxton-await-leadership", Metadata.ASCII_STRING_MARSHALLER), "true");
    }
    try (GrpcServer server =
        new GrpcServer(
            new InetSocketAddress("127.0.0.1", 0),
            InsecureServerCredentials.create(),
            Runnable::run,
            List.of(service),
            new LeadershipWait(
                leads, Runnable::run, new LevelGate(() -> 1, () -> 1, () -> false)))) {
      server.start();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
      try {
        return ClusterGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .getNode(GetNodeRequest.getDefaultInstance());
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
