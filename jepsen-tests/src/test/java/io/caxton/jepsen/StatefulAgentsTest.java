package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantListener;
import io.caxton.client.MessageListener;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.ReplayMode;
import io.caxton.client.agent.state.StateStore;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExplainRecoveryResponse;
import io.caxton.v1.Message;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.OpenInbox;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RecoveryPlan;
import io.caxton.v1.StreamGrantsResponse;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the agent SDK promises about states, tried with real servers. */
@Tag("agents")
@Tag("long")
class StatefulAgentsTest {
  private static final Duration PATIENCE = Clusters.PATIENCE;
  @RegisterExtension static final SharedCluster shared = new SharedCluster(3);

  @RegisterExtension final Clusters clusters = new Clusters();

  private CaxtonClient client;

  @BeforeEach
  void start() {
    client = clusters.closing(shared.client());
  }

  private ExplainRecoveryResponse explained() {
    return CaxtonException.join(
        client
            .recoveries()
            .explain(TextAgent.ID, List.of("text"), ReadOptions.getDefaultInstance()));
  }

  /** Files in a folder. */
  private record Folder(Path path) implements StateStore {
    @Override
    public String save(String name, ByteString state) throws IOException {
      Path file = path.resolve(name);
      Files.write(file, state.toByteArray());
      return file.toUri().toString();
    }

    @Override
    public ByteString load(String uri) throws IOException {
      return ByteString.copyFrom(Files.readAllBytes(Path.of(URI.create(uri))));
    }
  }

  private StatefulAgent<String> stored(CaxtonClient own, Folder folder) {
    return TextAgent.builder(own, TextAgent.WHOLE).store(folder, 10).start();
  }

  @Test
  void shouldKeepLargeStatesElsewhereAndCheckThem() throws IOException {
    // given three checkpoints, of which the first is small enough for the cluster
    Folder folder = new Folder(Files.createDirectory(clusters.folder().resolve("states")));
    try (CaxtonClient own = shared.client()) {
      StatefulAgent<String> agent = stored(own, folder);
      for (String word : List.of("one", "second", "third")) {
        agent.step(text -> new Step().event(word));
        CaxtonException.join(agent.checkpoint());
      }
      agent.step(text -> new Step().event("fourth"));
    }

    // when it comes back after a change of leaders
    shared.cluster().awaitLeader().kill();
    Path newest;
    try (CaxtonClient own = shared.client()) {
      StatefulAgent<String> agent = stored(own, folder);

      // then its state comes from where the reference points
      RecoveryPlan plan = agent.recovery().plan();
      assertThat(plan.getCheckpoint().getCoversSeq()).isEqualTo(3);
      assertThat(plan.getCheckpoint().getReference().getSizeBytes())
          .isEqualTo("one second third ".length());
      newest = Path.of(URI.create(plan.getCheckpoint().getReference().getUri()));
      assertThat(agent.<String>read(text -> text)).isEqualTo("one second third fourth ");
      assertThat(agent.recovery().eventsApplied()).isEqualTo(1);
    }

    // and a store that does not answer is no reason to give anything up
    Path away = newest.resolveSibling("away");
    Files.move(newest, away);
    try (CaxtonClient own = shared.client()) {
      assertThatThrownBy(() -> stored(own, folder)).hasMessageContaining("could not load");
    }
    assertThat(explained().getLast().getDataLossTotal()).isZero();

    // and bytes that are not what was saved are: the checkpoint before does
    Files.writeString(newest, "one second THIRD ");
    try (CaxtonClient own = shared.client()) {
      StatefulAgent<String> agent = stored(own, folder);
      assertThat(agent.recovery().begins()).isEqualTo(2);
      assertThat(agent.recovery().plan().getCheckpoint().getCoversSeq()).isEqualTo(2);
      assertThat(agent.recovery().plan().getSkippedCheckpoints(0).getCause())
          .contains("does not match the hash");
      assertThat(agent.<String>read(text -> text)).isEqualTo("one second third fourth ");
    }
    assertThat(explained().getLast().getDataLossTotal()).isEqualTo(1);
  }

  @Test
  void shouldGoOnAfterAnOlderStreamOfItsOwnArrivedLate() {
    StatefulAgent<String> agent =
        StatefulAgent.builder(client, TextAgent.WHOLE)
            .id(TextAgent.ID)
            .lease(Duration.ofMinutes(10))
            .queues("work")
            .onMessage((text, message) -> new Step().event(message.getBody().toStringUtf8()))
            .onTask((text, run) -> new Step().event(run.payload().toStringUtf8()))
            .start();

    // given streams of the same epoch that the leader sees after the agent's own
    CompletableFuture<ErrorReason> inboxEnd = new CompletableFuture<>();
    CompletableFuture<ErrorReason> grantsEnd = new CompletableFuture<>();
    client.conversations().of(agent.epoch()).stream(
        OpenInbox.getDefaultInstance(), new Late(inboxEnd));
    client.tasks().of(agent.epoch()).stream(
        OpenGrants.newBuilder().addQueues("work").setLeaseMillis(60_000).build(),
        new Late(grantsEnd));

    // then the agent takes its place again, and is not deaf
    assertThat(inboxEnd).succeedsWithin(PATIENCE).isEqualTo(ErrorReason.STREAM_REPLACED);
    assertThat(grantsEnd).succeedsWithin(PATIENCE).isEqualTo(ErrorReason.STREAM_REPLACED);
    new Ask(client)
        .submit(
            NewTask.newBuilder()
                .setId("t")
                .setQueue("work")
                .setPayload(ByteString.copyFromUtf8("task"))
                .build());
    Awaitility.await().until(() -> agent.read(text -> text).equals("task "));
    agent.close();
  }

  /** Takes nothing and notes how it ended. */
  private record Late(CompletableFuture<ErrorReason> end)
      implements MessageListener, GrantListener {
    @Override
    public void onMessages(List<Message> messages) {}

    @Override
    public void onGrants(StreamGrantsResponse grants) {}

    @Override
    public void onEnd(CaxtonException failure) {
      end.complete(failure.reason());
    }
  }

  @Test
  void shouldReplayByPartitionAsInOrder() {
    int keys = 20;
    int events = 2_000;
    try (CaxtonClient own = shared.client()) {
      StatefulAgent<SortedMap<String, Long>> agent =
          TextAgent.builder(own, new Sums()).keepJournal().start();
      for (int i = 0; i < events; i += 100) {
        int first = i;
        agent.step(
            sums -> {
              Step step = new Step();
              for (int j = first; j < first + 100; j++) {
                step.event("key-" + j % keys, ByteString.copyFromUtf8(Integer.toString(j)));
              }
              return step;
            });
      }
    }
    shared.cluster().awaitLeader().kill();

    for (ReplayMode mode : ReplayMode.values()) {
      try (CaxtonClient own = shared.client()) {
        StatefulAgent<SortedMap<String, Long>> agent =
            TextAgent.builder(own, new Sums()).keepJournal().replay(mode).replayThreads(4).start();
        assertThat(agent.recovery().eventsApplied()).as("%s", mode).isEqualTo(events);
        SortedMap<String, Long> sums = agent.read(TreeMap::new);
        assertThat(sums).as("%s", mode).hasSize(keys);
        for (int key = 0; key < keys; key++) {
          long expected = 0;
          for (int j = key; j < events; j += keys) {
            expected = 7 * expected + j;
          }
          assertThat(sums).as("%s", mode).containsEntry("key-" + key, expected);
        }
      }
    }
  }
}
