package io.caxton.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.server.grpc.gate.LevelGate;
import io.caxton.server.grpc.stream.Changes;
import io.caxton.server.grpc.stream.StreamLimit;
import io.caxton.server.grpc.stream.WatchHub;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.CloseConversationRequest;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.ConversationsGrpc;
import io.caxton.v1.NewTask;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.TasksGrpc;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import io.caxton.v1.WatchesGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client port, as clients with gRPC's own settings see it. */
class GrpcServerTest {
  private static final long KEEP_ALIVE_MILLIS = 1_000;

  private final Changes changes = new Changes();
  private final WatchHub hub = new WatchHub(() -> changes.feed);
  private final StreamLimit limit = new StreamLimit(10);
  private final ExecutorService calls = Executors.newFixedThreadPool(2);
  private final Submits submits = new Submits();
  private final AtomicInteger risesTo = new AtomicInteger(FeatureLevel.FIRST);
  private GrpcServer server;
  private ManagedChannel plain;

  /** Notes how many tasks each request had that came through. */
  private static final class Submits extends TasksGrpc.TasksImplBase {
    final List<Integer> counts = new ArrayList<>();

    @Override
    public synchronized void submitTasks(
        SubmitTasksRequest request, StreamObserver<SubmitTasksResponse> call) {
      counts.add(request.getTasksCount());
      call.onNext(SubmitTasksResponse.getDefaultInstance());
      call.onCompleted();
    }
  }

  @BeforeEach
  void start() {
    server =
        new GrpcServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            InsecureServerCredentials.create(),
            calls,
            List.of(
                new WatchService(
                    hub, limit, (caller, fleet) -> CompletableFuture.completedFuture(1L)),
                submits,
                new ConversationsGrpc.ConversationsImplBase() {}),
            new LevelGate(() -> FeatureLevel.FIRST, risesTo::get, () -> false),
            KEEP_ALIVE_MILLIS);
    server.start();
    plain = channel(server.port());
  }

  private static ManagedChannel channel(int port) {
    return Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create()).build();
  }

  @AfterEach
  void stop() {
    plain.shutdownNow();
    server.close();
    hub.close();
    calls.shutdownNow();
  }

  private static Iterator<WatchResponse> watch(ManagedChannel channel) {
    return WatchesGrpc.newBlockingStub(channel)
        .watch(WatchRequest.newBuilder().setFromPosition(1).build());
  }

  @Test
  void shouldTellAPlainClientOfACommandThatChangedMoreThanItTakesAtOnce() {
    long large = changes.command(1_000);

    Iterator<WatchResponse> responses = watch(plain);
    int seen = 0;
    long position = 0;
    while (position < large) {
      WatchResponse response = responses.next();
      seen += response.getChangesCount();
      position = response.getPosition();
    }

    assertThat(seen).isEqualTo(1_000);
  }

  @Test
  @Tag("long")
  void shouldEndTheStreamsOfAClientThatVanishedButNotThoseOfOneThatIsQuiet() throws Exception {
    Iterator<WatchResponse> quiet = watch(plain);
    quiet.next();
    try (FrozenLine line = new FrozenLine(server.port())) {
      ManagedChannel vanishing = channel(line.port());
      try {
        watch(vanishing).next();
        assertThat(limit.open()).isEqualTo(2);

        line.freeze();

        await().atMost(Duration.ofSeconds(30)).until(() -> limit.open() == 1);
      } finally {
        vanishing.shutdownNow();
      }
    }
    long position = changes.command(1);
    hub.signal();
    await().until(() -> quiet.next().getPosition() == position);
  }

  @Test
  void shouldRefuseWhatIsAboveTheLevelForGoodUnlessItIsAboutToRise() {
    List<Runnable> calls =
        List.of(
            () ->
                TasksGrpc.newBlockingStub(plain)
                    .changeTasks(ChangeTasksRequest.getDefaultInstance()),
            () ->
                ConversationsGrpc.newBlockingStub(plain)
                    .closeConversation(
                        CloseConversationRequest.newBuilder().setAsOperator(true).build()));

    for (Runnable call : calls) {
      risesTo.set(FeatureLevel.FIRST);
      assertThatThrownBy(call::run)
          .hasMessageContaining("UNIMPLEMENTED")
          .hasMessageEndingWith("the cluster is at level 1");
      risesTo.set(FeatureLevel.NEWEST);
      assertThatThrownBy(call::run)
          .hasMessageContaining("UNAVAILABLE")
          .hasMessageEndingWith("about to be raised, so retry shortly");
    }
  }

  @Test
  void shouldKeepTheLowerResultLimitUntilTheLevelRises() {
    CompleteTasksRequest request =
        CompleteTasksRequest.newBuilder()
            .addCompletions(
                Completion.newBuilder().setResult(ByteString.copyFrom(new byte[(64 << 10) + 1])))
            .build();

    assertThatThrownBy(() -> TasksGrpc.newBlockingStub(plain).completeTasks(request))
        .hasMessageContainingAll("INVALID_ARGUMENT", "completions[0].result", "at most 65536");
    risesTo.set(FeatureLevel.NEWEST);
    assertThatThrownBy(() -> TasksGrpc.newBlockingStub(plain).completeTasks(request))
        .hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void shouldRefuseATooLargeRequestBeforeItIsParsed() {
    SubmitTasksRequest.Builder empty = SubmitTasksRequest.newBuilder();
    for (int i = 0; i < (1 << 20) + 1; i++) {
      empty.addTasks(NewTask.getDefaultInstance());
    }
    SubmitTasksRequest large =
        SubmitTasksRequest.newBuilder()
            .addTasks(NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[2 << 20])))
            .build();
    SubmitTasksRequest fits =
        SubmitTasksRequest.newBuilder()
            .addTasks(NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[1 << 20])))
            .build();

    for (var stub :
        List.of(
            TasksGrpc.newBlockingStub(plain),
            TasksGrpc.newBlockingStub(plain).withCompression("gzip"))) {
      for (SubmitTasksRequest tooLarge : List.of(empty.build(), large)) {
        assertThatThrownBy(() -> stub.submitTasks(tooLarge))
            .hasMessageContaining("INVALID_ARGUMENT")
            .hasMessageContaining("the limit is 2097152");
      }
      stub.submitTasks(fits);
    }

    assertThat(submits.counts).containsExactly(1, 1);
  }
}
