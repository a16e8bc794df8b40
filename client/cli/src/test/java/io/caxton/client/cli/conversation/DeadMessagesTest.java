package io.caxton.client.cli.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.console.CommandFailure;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListObligationsResponse;
import io.caxton.v1.MessageId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadMessagesTest {
  @Test
  void shouldNameAMessageAsItIsTyped() {
    MessageId id = MessageId.newBuilder().setConversationId("a/b:1").setSeq(17).build();

    assertThat(DeadMessages.name(id)).isEqualTo("a/b:1#17");
    assertThat(DeadMessages.id("a/b:1#17")).isEqualTo(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "k", "k#", "#1", "k#0", "k#-1", "k#x", "17"})
  void shouldRefuseWhatNamesNone(String name) {
    assertThatThrownBy(() -> DeadMessages.id(name))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("'" + name + "' is not a valid message id");
  }

  @Test
  void shouldShowWhatAnAgentFailsAtBesideWhatItOwes() {
    InboxMessage.Builder failing =
        InboxMessage.newBuilder()
            .setConversationId("k")
            .setSeq(2)
            .setToAgent("p")
            .setFailures(3)
            .setFailure("cannot read\nthis");

    assertThat(
            ConversationPending.text(
                ListObligationsResponse.newBuilder()
                    .addFailed(failing)
                    .addFailed(failing.clone().setSeq(1).setDeadTick(5))
                    .setFailedTotal(2)
                    .build()))
        .contains("no outstanding replies")
        .containsPattern("k#2 +p +3 +retrying +cannot read")
        .containsPattern("k#1 +p +3 +dead");
  }
}
