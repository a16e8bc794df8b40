package io.caxton.server.ratis.link;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Ratis's messages on a stream of bytes: a byte for the kind, the length and the CRC-32C of kind
 * and message in four bytes each, the message. A {@link StringValue} is a refusal, and says why.
 */
final class Frames {
  /** Four times what a leader puts into one request. */
  static final int BYTES_MAX = 16 << 20;

  private static final int HEAD_BYTES = 9;

  /** The place in this list is the kind. */
  private static final List<Parser<? extends MessageLite>> KINDS =
      List.of(
          StringValue.parser(),
          AppendEntriesRequestProto.parser(),
          AppendEntriesReplyProto.parser(),
          RequestVoteRequestProto.parser(),
          RequestVoteReplyProto.parser(),
          InstallSnapshotRequestProto.parser(),
          InstallSnapshotReplyProto.parser(),
          StartLeaderElectionRequestProto.parser(),
          StartLeaderElectionReplyProto.parser(),
          ReadIndexRequestProto.parser(),
          ReadIndexReplyProto.parser());

  private Frames() {}

  static byte[] of(MessageLite message) throws IOException {
    int length = message.getSerializedSize();
    byte[] frame = new byte[HEAD_BYTES + length];
    message.writeTo(CodedOutputStream.newInstance(frame, HEAD_BYTES, length));
    ByteBuffer.wrap(frame)
        .put((byte) KINDS.indexOf(message.getParserForType()))
        .putInt(length)
        .putInt(checksum(frame[0], frame, HEAD_BYTES));
    return frame;
  }

  static MessageLite read(DataInputStream in) throws IOException {
    int kind = in.read();
    if (kind < 0) {
      throw new EOFException("the peer closed the connection");
    }
    int length = in.readInt();
    int checksum = in.readInt();
    if (kind >= KINDS.size() || length < 0 || length > BYTES_MAX) {
      throw new ProtocolException(
          "invalid Raft message header: kind " + kind + ", length " + length + " bytes");
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    if (checksum(kind, bytes, 0) != checksum) {
      throw new ProtocolException("a Raft message was corrupted in transit");
    }
    // Entries stay slices of these bytes.
    CodedInputStream coded = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    coded.enableAliasing(true);
    return KINDS.get(kind).parseFrom(coded);
  }

  private static int checksum(int kind, byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(kind);
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }
}
