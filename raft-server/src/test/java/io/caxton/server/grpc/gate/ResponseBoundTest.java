package io.caxton.server.grpc.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.server.read.ResponseMemory;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.Task;
import io.caxton.v1.TasksGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ResponseBoundTest {
  private static final int RESPONSE_BYTES = 1 << 20;
  private static final GetTaskRequest REQUEST = GetTaskRequest.getDefaultInstance();

  private final AtomicLong nanos = new AtomicLong();
  private final ResponseMemory memory = new ResponseMemory(RESPONSE_BYTES, nanos::get);
  private final AtomicInteger cancelled = new AtomicInteger();

  private final class LargeTasks extends TasksGrpc.TasksImplBase {
    @Override
    public void getTask(GetTaskRequest request, StreamObserver<GetTaskResponse> call) {
      ((ServerCallStreamObserver<?>) call).setOnCancelHandler(cancelled::incrementAndGet);
      call.onNext(
          GetTaskResponse.newBuilder()
              .setTask(Task.newBuilder().setPayload(ByteString.copyFrom(new byte[RESPONSE_BYTES])))
              .build());
      call.onCompleted();
    }
  }

  @Test
  void shouldRejectLargeReadsUntilAStalledReaderIsDisconnected() throws IOException {
    ResponseBound bound = new ResponseBound(memory);
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addStreamTracerFactory(bound)
            .addService(ServerInterceptors.intercept(new LargeTasks(), bound::admit, bound::count))
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .flowControlWindow(64 << 10)
            .usePlaintext()
            .build();
    try {
      ClientCall<GetTaskRequest, GetTaskResponse> stalled =
          channel.newCall(TasksGrpc.getGetTaskMethod(), CallOptions.DEFAULT);
      stalled.start(new ClientCall.Listener<>() {}, new Metadata());
      stalled.sendMessage(REQUEST);
      stalled.halfClose();
      await().until(() -> memory.bytes() > RESPONSE_BYTES);
      assertThatThrownBy(() -> TasksGrpc.newBlockingStub(channel).getTask(REQUEST))
          .hasMessageContaining("memory limit for responses");

      nanos.set(TimeUnit.MINUTES.toNanos(1));

      assertThat(TasksGrpc.newBlockingStub(channel).getTask(REQUEST).hasTask()).isTrue();
      await().until(() -> cancelled.get() == 1 && memory.bytes() == 0);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
