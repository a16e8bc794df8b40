package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.Call;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.GetTaskResponse;
import io.caxton.v1.Grant;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTasksResponse;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.Page;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.SessionsGrpc;
import io.caxton.v1.TasksGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Readers cannot exhaust the heap of a node with 1 GiB of memory. */
@Tag("storage")
@Tag("long")
class ReaderMemoryTest {
  private static final int TASKS = 1_500;
  private static final int READERS = 1_000;
  private static final ByteString MEGABYTE = ByteString.copyFrom(new byte[1_000_000]);

  @RegisterExtension final Clusters clusters = new Clusters();
  private TestCluster cluster;
  private TestNode node;
  private CaxtonClient client;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    cluster = clusters.of(1);
    node = cluster.nodes().getFirst().jvmFlags(List.of("-Xmx480m"));
    client = clusters.closing(cluster.start().client());
    channel =
        NettyChannelBuilder.forTarget(cluster.clientAddresses().getFirst())
            .flowControlWindow(16 << 10)
            .usePlaintext()
            .build();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
  }

  @Test
  void shouldFinishAListWhileOthersPollDuringABulkWrite() {
    List<String> ids = IntStream.range(0, TASKS).mapToObj(i -> "t" + i).toList();
    ids.forEach(id -> client.tasks().submit(NewTask.newBuilder().setId(id).build()).join());
    List<String> listed = new ArrayList<>();
    ListTasksResponse page = ListTasksResponse.getDefaultInstance();
    do {
      page = list(page.getNextPageToken());
      page.getTasksList().forEach(task -> listed.add(task.getId()));
      list("");
      for (int i = 0; i < 10; i++) {
        client.documents().put(listed.size() + "/" + i, MEGABYTE).join();
      }
      client.tasks().submit(NewTask.getDefaultInstance()).join();
    } while (!page.getNextPageToken().isEmpty());

    assertThat(listed).isEqualTo(ids);
    assertThat(page.getInfo().getPagePosition()).isGreaterThan(page.getInfo().getPosition());
  }

  @Test
  void shouldServeOthersWhileManyClientsDoNotReadTheirResponses() {
    client.tasks().submit(NewTask.newBuilder().setId("large").setPayload(MEGABYTE).build()).join();
    AtomicInteger rejected = new AtomicInteger();
    for (int i = 0; i < READERS; i++) {
      ClientCall<GetTaskRequest, GetTaskResponse> call =
          channel.newCall(TasksGrpc.getGetTaskMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              if (status.toString().contains("memory limit for responses")) {
                rejected.incrementAndGet();
              }
            }
          },
          new Metadata());
      call.sendMessage(GetTaskRequest.newBuilder().setTaskId("large").build());
      call.halfClose();
    }
    await().atMost(Clusters.PATIENCE).until(() -> rejected.get() > READERS / 2);

    assertThat(client.tasks().get("large").join().getPayload()).isEqualTo(MEGABYTE);
    assertThat(node.lastWords(1_000)).doesNotContain("OutOf");
  }

  @Test
  void shouldContinueAHistoryAfterARestart() {
    Ask ask = new Ask(client);
    ask.submit("run", "default");
    Agent agent = ask.register("worker", Duration.ofMinutes(10));
    Grant grant =
        Ask.claim(
                client.tasks().of(AgentEpoch.of(agent)),
                "default",
                1,
                Duration.ofMinutes(10),
                Ask.WAIT)
            .getFirst();
    AdvanceRunsRequest.Builder steps =
        AdvanceRunsRequest.newBuilder().setAgentId(agent.getId()).setEpoch(agent.getEpoch());
    for (String key : List.of("a", "b", "c")) {
      steps
          .addItemsBuilder()
          .setTaskId("run")
          .setFence(grant.getFence())
          .setKey(key)
          .setToken(1)
          .setStep(RecordStep.getDefaultInstance());
    }
    RunsGrpc.RunsBlockingStub runs = RunsGrpc.newBlockingStub(channel).withWaitForReady();
    long session =
        SessionsGrpc.newBlockingStub(channel)
            .openSession(OpenSessionRequest.getDefaultInstance())
            .getSessionId();
    runs.advanceRuns(steps.setCall(Call.newBuilder().setSessionId(session).setSequence(1)).build());
    Page.Builder page = Page.newBuilder().setSize(2);
    GetRunRequest.Builder history = GetRunRequest.newBuilder().setTaskId("run").setPage(page);
    ListEffectsRequest.Builder effects =
        ListEffectsRequest.newBuilder().setTaskId("run").setPage(page);
    history.setPage(page.setToken(runs.getRun(history.build()).getNextPageToken()));
    effects.setPage(page.setToken(runs.listEffects(effects.build()).getNextPageToken()));

    cluster.killAll();
    cluster.restartDown();
    cluster.awaitAllReady();

    assertThat(runs.getRun(history.build()).getEntriesList())
        .extracting(RecordedEffect::getKey)
        .containsExactly("c");
    assertThat(runs.listEffects(effects.build()).getEffectsList())
        .extracting(RecordedEffect::getKey)
        .containsExactly("c");
  }

  private ListTasksResponse list(String token) {
    return TasksGrpc.newBlockingStub(channel)
        .listTasks(
            ListTasksRequest.newBuilder()
                .setPage(Page.newBuilder().setSize(20).setToken(token))
                .build());
  }
}
