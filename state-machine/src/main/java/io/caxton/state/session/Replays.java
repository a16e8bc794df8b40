package io.caxton.state.session;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.caxton.v1.Applied;
import io.caxton.v1.Reply;

/** Marks stored replies as replayed. */
public final class Replays {
  private static final Applied REPLAYED = Applied.newBuilder().setReplayed(true).build();

  private Replays() {}

  /** The reply with {@code applied.replayed}; a refusal has no such mark. */
  public static Reply mark(Reply reply) {
    FieldDescriptor kind =
        Reply.getDescriptor().findFieldByNumber(reply.getReplyCase().getNumber());
    FieldDescriptor applied =
        kind == null ? null : kind.getMessageType().findFieldByName("applied");
    if (applied == null) {
      return reply;
    }
    // Merged as bytes: reflection on the generated classes takes a tenth of a second at first.
    Message answer =
        DynamicMessage.newBuilder(kind.getMessageType()).setField(applied, REPLAYED).build();
    Message mark = DynamicMessage.newBuilder(Reply.getDescriptor()).setField(kind, answer).build();
    try {
      return reply.toBuilder().mergeFrom(mark.toByteString()).build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a mark is no reply", e);
    }
  }
}
