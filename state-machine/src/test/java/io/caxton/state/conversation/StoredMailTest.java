package io.caxton.state.conversation;

import static io.caxton.state.testing.TestConversations.answer;
import static io.caxton.state.testing.TestConversations.id;
import static io.caxton.state.testing.TestConversations.message;
import static io.caxton.state.testing.TestConversations.opening;
import static io.caxton.state.testing.TestConversations.question;
import static io.caxton.state.testing.TestConversations.texts;
import static io.caxton.state.testing.TestConversations.toCapability;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.Invariants;
import io.caxton.state.StateLoader;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Effect;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestConversations;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.Agent;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationState;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.Message;
import io.caxton.v1.SnapshotManifest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conversations, inboxes and obligations in real snapshot files, across restarts. */
class StoredMailTest {
  @TempDir Path directory;
  private final TestConversations talk = new TestConversations();
  private final TestReplica replica = talk.replica;
  private final Agent ann = talk.register("ann");
  private final Agent bob = talk.register("bob");
  private SnapshotStore store;
  private int snapshots;

  @BeforeEach
  void open() throws Exception {
    store = SnapshotStore.open(directory);
  }

  private void snapshot() throws Exception {
    SnapshotView view = replica.machine.freezeForSnapshot();
    SnapshotManifest manifest = store.write(view.source(), 1, ++snapshots, Pacer.UNLIMITED);
    view.bodiesDurable(store.newBodies(manifest, view.bodies()));
    replica.machine.packed(view, store.newSections(manifest, view.packs()));
    store.retain(1);
  }

  private void restart() throws Exception {
    long digest = talk.state().digest();
    snapshot();
    store = SnapshotStore.open(directory);
    replica.machine =
        store
            .loadNewestWhole(() -> new StateLoader(Limits.BUILT_IN))
            .newest()
            .orElseThrow()
            .machine();
    assertThat(talk.state().digest()).isEqualTo(digest);
  }

  private boolean mergeBodies() throws Exception {
    var merged = store.mergeBodies(replica.machine.freezeBodyRuns(), Pacer.UNLIMITED);
    merged.ifPresent(result -> replica.machine.bodiesMerged(result.inputs(), result.output()));
    return merged.isPresent();
  }

  private long diskBytes() throws Exception {
    try (Stream<Path> files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private void sendAndAck(String conversation, String text) {
    talk.ack(bob, id(conversation, talk.send(ann, message(conversation, "bob", text)).getSeq()));
  }

  @Test
  void shouldKeepIdleConversationsOffTheHeap() throws Exception {
    replica.raiseLevel();
    int count = 5_000;
    for (int i = 0; i < count; i++) {
      talk.open(ann, "c" + i);
      sendAndAck("c" + i, "text " + i);
    }

    restart();

    assertThat(replica.machine.stateBytes() + replica.machine.unsavedBytes())
        .isLessThan(count * 10L);
    sendAndAck("c77", "again");
    assertThat(texts(talk.history("c77"))).containsExactly("text 77", "again");
  }

  @Test
  void shouldRaiseTheInboxLimitWithTheFeatureLevelAndDrainInOrder() throws Exception {
    for (int i = 0; i < 3; i++) {
      talk.open(ann, "c" + i);
    }
    for (int i = 0; i < 12_000; i++) {
      if (i == 10_000) {
        restart();
        assertThat(talk.refused(ann, message("c0", "bob", ""))).isEqualTo(ErrorReason.INBOX_FULL);
        replica.raiseLevel();
      }
      talk.send(ann, message("c" + i % 3, "bob", ""));
    }
    restart();
    assertThat(replica.machine.stateBytes()).isLessThan(12_000 * 10L);

    List<Message> received = receiveAll();
    restart();
    assertThat(received).hasSize(Mailbox.DELIVERED_MAX);
    assertThat(replica.machine.hasMessages("", "bob")).isFalse();
    assertThat(replica.apply(TestConversations.acking(bob, id("c0", 1))).effects())
        .contains(new Effect.InboxReady("default", "bob"));
    received.forEach(message -> talk.ack(bob, id(message)));
    received.addAll(receiveAll());

    assertThat(received.stream().map(TestConversations::id).toList())
        .isEqualTo(IntStream.range(0, 12_000).mapToObj(i -> id("c" + i % 3, i / 3 + 1)).toList());
  }

  private List<Message> receiveAll() {
    List<Message> all = new ArrayList<>();
    while (replica.machine.hasMessages("", "bob")) {
      all.addAll(
          replica
              .reply(TestConversations.receiving(bob, 1_000))
              .getReceiveMessages()
              .getMessagesList());
    }
    return all;
  }

  @Test
  void shouldContinueDelaysObligationsAndRouting() throws Exception {
    replica.raiseLevel();
    talk.open(ann, "c");
    talk.send(ann, question("c", "bob", "answered", 900));
    talk.send(ann, question("c", "bob", "missed", 900));
    talk.send(ann, toCapability("c", "sum", "unrouted").setWaitForProvider(true));
    talk.nack(bob, id(talk.receive(bob, 1).getFirst()), 500);
    restart();

    assertThat(talk.receive(bob)).isEmpty();
    replica.pass(500);
    assertThat(talk.receive(bob)).extracting(Message::getSeq).containsExactly(1L, 2L);
    talk.send(bob, answer("c", "ann", "answered"));
    Agent provider = talk.register("first", "sum");
    restart();

    talk.deregister(provider);
    assertThat(texts(talk.receive(talk.register("second", "sum")))).containsExactly("unrouted");
    replica.pass(400);
    assertThat(talk.receive(ann))
        .extracting(Message::getInReplyTo)
        .containsExactly("answered", "missed");
    Invariants.check(replica.machine);
  }

  @Test
  void shouldKeepAClosedConversationUntilItsLastMessageIsAcknowledged() throws Exception {
    talk.open(opening(ann, "c").setRetentionMillis(10));
    talk.send(ann, message("c", "bob", "last"));
    talk.close(ann, "c");
    restart();
    assertThat(replica.pass(100)).isZero();
    replica.raiseLevel();
    restart();
    assertThat(replica.pass(100)).isZero();

    talk.ack(bob, id("c", 1));
    restart();
    replica.sweep();

    assertThat(talk.state().conversations("")).isEmpty();
  }

  @Test
  void shouldListByIdAcrossFilesAndStates() throws Exception {
    replica.raiseLevel();
    List.of("d", "a", "bb").forEach(id -> talk.open(ann, id));
    restart();
    List.of("c", "b").forEach(id -> talk.open(bob, id));
    talk.close(ann, "bb");

    ListConversationsRequest.Builder request = ListConversationsRequest.newBuilder();
    assertThat(list(request)).containsExactly("a", "b", "bb", "c", "d");
    assertThat(list(request.setAgentId("ann"))).containsExactly("a", "bb", "d");
    assertThat(list(request.addStates(ConversationState.CONVERSATION_STATE_CLOSED)))
        .containsExactly("bb");
  }

  private Stream<String> list(ListConversationsRequest.Builder request) {
    return ConversationReads.list(talk.state(), request.build(), Keyed.START)
        .map(Keyed::item)
        .map(Conversation::getId);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReclaimTheDiskSpaceOfDeletedConversations(boolean restartsFirst) throws Exception {
    replica.raiseLevel();
    String text = "x".repeat(20_000);
    for (int i = 0; i < 1_000; i++) {
      talk.open(opening(ann, "c" + i).setIdleTimeoutMillis(i == 7 ? 0 : 10).setRetentionMillis(10));
      sendAndAck("c" + i, text);
    }
    restart();
    assertThat(mergeBodies()).isFalse();
    assertThat(diskBytes()).isGreaterThan(20_000_000);

    replica.pass(10);
    replica.pass(10);
    if (restartsFirst) {
      restart();
    }
    assertThat(mergeBodies()).isTrue();
    restart();

    assertThat(diskBytes()).isLessThan(2_000_000);
    assertThat(texts(talk.history("c7"))).containsExactly(text);
  }

  @Test
  void shouldDeleteEvenASmallFileOfDeletedMessages() throws Exception {
    replica.raiseLevel();
    talk.open(opening(ann, "c").setRetentionMillis(10));
    sendAndAck("c", "text");
    snapshot();
    assertThat(mergeBodies()).isFalse();

    talk.close(ann, "c");
    replica.pass(10);
    assertThat(mergeBodies()).isTrue();
    snapshot();

    assertThat(store.newest().orElseThrow().getBodyRunsList()).isEmpty();
  }

  @Test
  void shouldNotFlushTheMessagesOfAConversationThatIsAlreadyDeleted() throws Exception {
    replica.raiseLevel();
    talk.open(opening(ann, "c").setRetentionMillis(10));
    sendAndAck("c", "text");
    talk.close(ann, "c");
    replica.pass(10);

    snapshot();

    assertThat(store.newest().orElseThrow().getBodyRunsList()).isEmpty();
  }

  /** The many small messages that were trimmed make the average size a low estimate. */
  @Test
  void shouldNotRepeatAMergeThatReclaimedNothing() throws Exception {
    replica.raiseLevel();
    talk.open(ann, "c");
    for (int i = 0; i < 30_000; i++) {
      sendAndAck("c", i < 29_000 ? "" : "x".repeat(20_000));
    }
    snapshot();

    assertThat(mergeBodies()).isTrue();
    assertThat(mergeBodies()).isFalse();
    restart();

    assertThat(talk.state().bodies().get(talk.conversation("c").getStreamId(), 30_000)).isPresent();
  }
}
