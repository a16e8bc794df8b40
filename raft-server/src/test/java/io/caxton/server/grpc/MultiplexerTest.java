package io.caxton.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.rpc.Status;
import io.caxton.server.grpc.gate.LevelGate;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.AwaitTaskRequest;
import io.caxton.v1.AwaitTaskResponse;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.StreamCallsRequest;
import io.caxton.v1.StreamCallsResponse;
import io.caxton.v1.Task;
import io.caxton.v1.TasksGrpc;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls on a shared stream, over a real connection. */
class MultiplexerTest {
  private final List<StreamObserver<AwaitTaskResponse>> waiting = new CopyOnWriteArrayList<>();
  private GrpcServer server;
  private ManagedChannel channel;
  private BlockingClientCall<StreamCallsRequest, StreamCallsResponse> stream;

  @BeforeEach
  void open() throws Exception {
    BindableService tasks =
        new TasksGrpc.TasksImplBase() {
          @Override
          public void awaitTask(AwaitTaskRequest request, StreamObserver<AwaitTaskResponse> call) {
            waiting.add(call);
          }
        };
    server =
        new GrpcServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            InsecureServerCredentials.create(),
            Runnable::run,
            List.of(tasks, new RunsGrpc.RunsImplBase() {}),
            new LevelGate(() -> FeatureLevel.FIRST, () -> FeatureLevel.FIRST, () -> false));
    server.start();
    channel =
        Grpc.newChannelBuilder("127.0.0.1:" + server.port(), InsecureChannelCredentials.create())
            .build();
    stream = MultiplexerGrpc.newBlockingV2Stub(channel).streamCalls();
    assertThat(stream.read().getMethodsList()).contains("caxton.v1.Tasks/AwaitTask");
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.close();
  }

  @Test
  void shouldRespondInAnyOrderAndEndAfterTheLastResponse() throws Exception {
    startWaits(2);
    stream.halfClose();
    waiting.reversed().forEach(call -> call.onNext(AwaitTaskResponse.getDefaultInstance()));
    assertThat(List.of(stream.read().getId(), stream.read().getId())).containsExactly(2L, 1L);
    assertThat(stream.read()).isNull();
  }

  @Test
  void shouldRejectOneBadCallWithoutEndingTheStream() throws Exception {
    assertThat(error("Cluster/TakeSnapshot", 0)).contains("method", "TakeSnapshot");
    assertThat(error("Tasks/AwaitTask", 3)).contains("not a serialized AwaitTaskRequest");
    assertThat(error("Tasks/AwaitTask", 3 << 20)).contains("the limit is 2097152");
    assertThat(error("Runs/AdvanceRuns", 0)).contains("requires feature level 6");
  }

  @Test
  void shouldNotQueueLargeResponsesForAClientThatDoesNotRead() throws Exception {
    startWaits(500);
    AwaitTaskResponse large =
        AwaitTaskResponse.newBuilder()
            .setTask(Task.newBuilder().setResult(ByteString.copyFrom(new byte[1 << 20])))
            .build();
    waiting.forEach(call -> call.onNext(large));
    int queued = 0;
    for (int i = 0; i < 500; i++) {
      queued += stream.read().hasResponse() ? 1 : 0;
    }
    assertThat(queued).isBetween(16, 40);
    assertThat(error("none", 0)).contains("method");
  }

  @Test
  void shouldStopReadingFromAClientThatDoesNotRead() throws Exception {
    int sent = 0;
    try {
      for (; sent < 100_000; sent++) {
        stream.write(request(1, "none", 1_000), 1, TimeUnit.SECONDS);
      }
    } catch (TimeoutException blocked) {
      // The server has stopped reading.
    }
    assertThat(sent).isBetween(1, 99_999);
    for (int i = 0; i < sent; i++) {
      assertThat(stream.read().hasStatus()).isTrue();
    }
  }

  private void startWaits(int count) throws Exception {
    for (int id = 1; id <= count; id++) {
      stream.write(request(id, "Tasks/AwaitTask", 0));
    }
    await().until(() -> waiting.size() == count);
  }

  private String error(String method, int bytes) throws Exception {
    stream.write(request(1, method, bytes));
    return Status.parseFrom(stream.read().getStatus()).getMessage();
  }

  private static StreamCallsRequest request(long id, String method, int bytes) {
    return StreamCallsRequest.newBuilder()
        .setId(id)
        .setMethod("caxton.v1." + method)
        .setRequest(ByteString.copyFrom(new byte[bytes]))
        .build();
  }
}
