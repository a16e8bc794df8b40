package io.caxton.server.ratis.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.junit.jupiter.api.Test;

class FramesTest {
  private static final MessageLite APPEND =
      AppendEntriesRequestProto.newBuilder()
          .setLeaderTerm(7)
          .addEntries(
              LogEntryProto.newBuilder()
                  .setIndex(3)
                  .setStateMachineLogEntry(
                      StateMachineLogEntryProto.newBuilder()
                          .setLogData(ByteString.copyFromUtf8("a record"))))
          .build();

  @Test
  void shouldKeepTheFormatThatOtherReleasesRead() throws IOException {
    byte[] frame = Frames.of(RequestVoteRequestProto.newBuilder().setCandidateTerm(7).build());

    assertThat(frame).hasSize(11).startsWith(3, 0, 0, 0, 2).endsWith(0x10, 7);
    assertThat(read(Frames.of(APPEND))).isEqualTo(APPEND);
  }

  @Test
  void shouldNoticeEveryFlippedBit() throws IOException {
    byte[] frame = Frames.of(APPEND);
    for (int bit = 0; bit < frame.length * 8; bit++) {
      byte[] damaged = frame.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));

      assertThatThrownBy(() -> read(damaged)).as("bit %d", bit).isInstanceOf(IOException.class);
    }
  }

  private static MessageLite read(byte[] frame) throws IOException {
    return Frames.read(new DataInputStream(new ByteArrayInputStream(frame)));
  }
}
