package io.caxton.server.ratis.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;

class WindowTest {
  private final Window window = new Window();

  @Test
  void shouldSendOneAtATimeUntilTheLogFits() throws ProtocolException {
    send(1, 10);
    assertThat(window.hasRoom()).isFalse();

    answer(1, AppendResult.SUCCESS, 11);

    for (int i = 0; i < Window.REQUESTS_MAX; i++) {
      assertThat(window.hasRoom()).isTrue();
      send(2 + i, 11 + i);
    }
    assertThat(window.hasRoom()).isFalse();
  }

  @Test
  void shouldGoOnWhereTheFirstRefusalSaysOnceAllIsAnswered() throws ProtocolException {
    send(1, 10);
    send(2, 11);

    answer(1, AppendResult.INCONSISTENCY, 7);
    assertThat(window.hasRoom()).isFalse();
    assertThat(window.takeAsked()).isEmpty();
    answer(2, AppendResult.INCONSISTENCY, 10);

    assertThat(window.takeAsked()).hasValue(7);
    assertThat(window.takeAsked()).isEmpty();
  }

  @Test
  void shouldNeverSendTheSameAgainThatDidNotFit() throws ProtocolException {
    send(1, 10);

    answer(1, AppendResult.INCONSISTENCY, 10);

    assertThat(window.takeAsked()).hasValue(9);
  }

  @Test
  void shouldResumeAtTheOldestRequestWithoutAnAnswer() throws ProtocolException {
    assertThat(window.resumeAt(10)).isEqualTo(10);
    send(1, 10);
    send(2, 11);
    send(3, 12);

    answer(1, AppendResult.SUCCESS, 11);
    answer(3, AppendResult.SUCCESS, 12);

    assertThat(window.resumeAt(13)).isEqualTo(11);
  }

  @Test
  void shouldWaitLongerForMoreBytes() {
    Timestamp longAgo = Timestamp.currentTime().addTimeMs(-4_000);
    window.sent(new Window.Sent(1, 10, 100, longAgo));
    assertThat(window.isOverdue()).isTrue();

    window.sent(new Window.Sent(2, 11, 4 << 20, longAgo));

    assertThat(window.isOverdue()).isFalse();
  }

  @Test
  void shouldRefuseAnAnswerToNothing() {
    assertThatThrownBy(() -> answer(5, AppendResult.SUCCESS, 1)).hasMessageContaining("call 5");
  }

  private void send(long callId, long index) {
    window.sent(new Window.Sent(callId, index, 100, Timestamp.currentTime()));
  }

  private void answer(long callId, AppendResult result, long nextIndex) throws ProtocolException {
    window.answered(
        AppendEntriesReplyProto.newBuilder()
            .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(callId))
            .setResult(result)
            .setNextIndex(nextIndex)
            .build());
  }
}
