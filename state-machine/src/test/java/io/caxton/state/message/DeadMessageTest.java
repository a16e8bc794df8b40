package io.caxton.state.message;

import static io.caxton.state.testing.TestConversations.message;
import static io.caxton.state.testing.TestConversations.question;
import static io.caxton.state.testing.TestConversations.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.conversation.ConversationReads;
import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.recovery.RecoveryReads;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestConversations;
import io.caxton.v1.AckResult;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteAgentRequest;
import io.caxton.v1.DeleteConversationRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExplainRecoveryRequest;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListDeadMessagesRequest;
import io.caxton.v1.Message;
import io.caxton.v1.MessageId;
import io.caxton.v1.NackMessagesRequest;
import io.caxton.v1.NackMessagesResponse;
import io.caxton.v1.Performative;
import io.caxton.v1.SettleDeadMessagesRequest;
import io.caxton.v1.SettleDeadMessagesRequest.Action;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages that no handler can read are counted and put aside. */
class DeadMessageTest {
  private static final int DELAY_MILLIS = 100;

  private final TestConversations talk =
      new TestConversations(new ConversationLimits(100, 100, 5, 100, 100, 100));
  private Agent ann;
  private Agent bob;

  @BeforeEach
  void openAConversation() {
    talk.replica.raiseLevel();
    ann = talk.register("ann");
    bob = talk.register("bob", "read");
    talk.open(ann, "c");
  }

  /** As a library does: with all that came after it. */
  private NackMessagesResponse fail(List<Message> messages, int failuresMax) {
    return talk.replica
        .reply(
            Command.newBuilder()
                .setNackMessages(
                    NackMessagesRequest.newBuilder()
                        .setAgentId("bob")
                        .setEpoch(bob.getEpoch())
                        .addAllMessages(messages.stream().map(TestConversations::id).toList())
                        .setDelayMillis(DELAY_MILLIS)
                        .setFailure("cannot read this")
                        .setFailuresMax(failuresMax)))
        .getNackMessages();
  }

  private void sendToBob(String... texts) {
    for (String text : texts) {
      talk.send(ann, message("c", "bob", text));
    }
  }

  private List<InboxMessage> dead() {
    return ConversationReads.dead(
            talk.state(), ListDeadMessagesRequest.getDefaultInstance(), Keyed.START)
        .map(Keyed::item)
        .toList();
  }

  private AckResult settle(Action action, MessageId id) {
    return talk.replica
        .reply(
            Command.newBuilder()
                .setSettleDeadMessages(
                    SettleDeadMessagesRequest.newBuilder().addMessages(id).setAction(action)))
        .getSettleDeadMessages()
        .getResults(0);
  }

  private List<String> remarks() {
    return RecoveryReads.explain(
            talk.state(), ExplainRecoveryRequest.newBuilder().setAgentId("bob").build())
        .getRemarksList();
  }

  @Test
  void shouldPutAsideWhatFailedTooOftenAndGoOnBehindIt() {
    sendToBob("bad", "good");

    // when it fails for the first time, what is behind it waits with it
    assertThat(fail(talk.receive(bob), 2).getFirstIsDead()).isFalse();
    assertThat(talk.receive(bob)).isEmpty();
    assertThat(remarks())
        .anyMatch(r -> r.contains("failed 1 times") && r.contains("cannot read this"));
    talk.replica.pass(DELAY_MILLIS);

    // and for the last time, what is behind it comes at once
    assertThat(fail(talk.receive(bob), 2).getFirstIsDead()).isTrue();
    assertThat(texts(talk.receive(bob))).containsExactly("good");

    // then
    assertThat(dead())
        .singleElement()
        .satisfies(
            row -> {
              assertThat(row.getSeq()).isEqualTo(1);
              assertThat(row.getFailures()).isEqualTo(2);
              assertThat(row.getFailure()).isEqualTo("cannot read this");
            });
    assertThat(remarks()).anyMatch(r -> r.contains("failed to handle them: 1."));
  }

  @Test
  void shouldTellWhoWaitsForAnAnswer() {
    talk.send(ann, question("c", "bob", "q", 0));

    fail(talk.receive(bob), 1);

    assertThat(talk.receive(ann))
        .singleElement()
        .satisfies(
            told -> {
              assertThat(told.getPerformative()).isEqualTo(Performative.PERFORMATIVE_TIMEOUT);
              assertThat(told.getInReplyTo()).isEqualTo("q");
            });
    assertThat(talk.state().obligations("")).isEmpty();
  }

  @Test
  void shouldRedeliverInTheOldPlaceAndCountAnew() {
    sendToBob("bad", "good");
    fail(talk.receive(bob), 1);

    assertThat(settle(Action.ACTION_REDELIVER, TestConversations.id("c", 1)).getAcked()).isTrue();

    assertThat(texts(talk.receive(bob))).containsExactly("bad", "good");
    assertThat(dead()).isEmpty();
    assertThat(ConversationReads.failed(talk.state(), "", "bob")).isEmpty();
    assertThat(
            settle(Action.ACTION_REDELIVER, TestConversations.id("c", 1)).getRefusal().getReason())
        .isEqualTo(ErrorReason.NOT_FOUND);
  }

  @Test
  void shouldRouteAMessageToACapabilityAnewWhenItIsRedelivered() {
    talk.send(ann, TestConversations.toCapability("c", "read", "bad"));
    fail(talk.receive(bob), 1);
    talk.deregister(bob);
    Agent carl = talk.register("carl", "read");

    settle(Action.ACTION_REDELIVER, TestConversations.id("c", 1));

    assertThat(texts(talk.receive(carl))).containsExactly("bad");
  }

  @Test
  void shouldRefuseToRedeliverIntoAFullInbox() {
    sendToBob("bad");
    fail(talk.receive(bob), 1);
    sendToBob("1", "2", "3", "4", "5");

    assertThat(
            settle(Action.ACTION_REDELIVER, TestConversations.id("c", 1)).getRefusal().getReason())
        .isEqualTo(ErrorReason.INBOX_FULL);
    assertThat(dead()).hasSize(1);
  }

  @Test
  void shouldForgetWhatWasDroppedAndWhatWasDeadForAWeek() {
    sendToBob("bad", "worse");
    fail(talk.receive(bob, 1), 1);
    fail(talk.receive(bob, 1), 1);
    assertThat(settle(Action.ACTION_DROP, TestConversations.id("c", 1)).getAcked()).isTrue();
    assertThat(dead()).extracting(InboxMessage::getSeq).containsExactly(2L);

    talk.replica.pass(7 * 24 * 3_600_000L - 1);
    assertThat(dead()).hasSize(1);
    talk.replica.pass(1);
    assertThat(dead()).isEmpty();
    assertThat(talk.state().header().getDiscards().getMessages()).isEqualTo(1);
  }

  @Test
  void shouldDeleteTheDeadLettersOfAnAgentInBatches() {
    for (int i = 0; i < 1_001; i++) {
      sendToBob("bad");
      fail(talk.receive(bob), 1);
    }
    talk.deregister(bob);
    Command.Builder delete =
        Command.newBuilder().setDeleteAgent(DeleteAgentRequest.newBuilder().setAgentId("bob"));

    assertThat(talk.replica.reply(delete).getDeleteAgent().getLeft()).isEqualTo(1);
    assertThat(talk.replica.reply(delete).getDeleteAgent().getLeft()).isZero();
    assertThat(dead()).isEmpty();
  }

  @Test
  void shouldKeepAnyNumberOfDeadLettersAndDeleteThemInBatches() {
    // More than the inbox limit, and more than ten times the history limit.
    for (int i = 0; i < 1_100; i++) {
      sendToBob("bad " + i);
      fail(talk.receive(bob), 1);
    }
    assertThat(talk.state().inbox("")).hasSize(1_100);
    settle(Action.ACTION_REDELIVER, TestConversations.id("c", 1));
    List<Message> oldest = talk.receive(bob);
    assertThat(texts(oldest)).containsExactly("bad 0");
    fail(oldest, 1);

    talk.close(ann, "c");
    Command.Builder delete =
        Command.newBuilder()
            .setDeleteConversation(DeleteConversationRequest.newBuilder().setConversationId("c"));
    assertThat(talk.replica.reply(delete).getDeleteConversation().getLeft()).isEqualTo(100);
    talk.replica.apply(delete);
    assertThat(talk.state().conversation("", "c")).isEmpty();
    assertThat(talk.state().header().hasDiscards()).isFalse();
  }

  @Test
  void shouldKeepAClosedConversationAsLongAsOneOfItsMessagesIsDead() {
    sendToBob("bad");
    fail(talk.receive(bob), 1);
    talk.close(ann, "c");

    talk.replica.pass(3_600_000);
    assertThat(talk.state().conversation("", "c")).isPresent();
    settle(Action.ACTION_DROP, TestConversations.id("c", 1));
    talk.replica.sweep();
    assertThat(talk.state().conversation("", "c")).isEmpty();
  }

  /** Replicas of older builds apply the same command. */
  @Test
  void shouldCountNothingBelowTheLevel() {
    TestConversations old = new TestConversations();
    Agent sender = old.register("ann");
    bob = old.register("bob");
    old.open(sender, "c");
    old.send(sender, message("c", "bob", "bad"));
    MessageId id = TestConversations.id(old.receive(bob).getFirst());

    old.replica.reply(
        Command.newBuilder()
            .setNackMessages(
                NackMessagesRequest.newBuilder()
                    .setAgentId("bob")
                    .setEpoch(bob.getEpoch())
                    .addMessages(id)
                    .setFailure("cannot read this")
                    .setFailuresMax(1)));

    assertThat(old.state().inbox("").values())
        .singleElement()
        .satisfies(row -> assertThat(row.getFailures()).isZero());
    assertThat(texts(old.receive(bob))).containsExactly("bad");
  }
}
