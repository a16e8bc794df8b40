package io.caxton.server.grpc.wait;

import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.server.error.RefusedException;
import io.caxton.state.body.BodyReader;
import io.caxton.state.body.DamagedBodyException;
import io.caxton.state.result.Result;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Message;
import io.caxton.v1.ReceiveMessagesResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Completes delivered messages, of which the outcome holds no more than the names, with their
 * content. That may come from the disk, so it is read on a thread that may wait.
 */
public final class Deliveries {
  private final BodyReader bodies;
  private final Executor blocking;

  public Deliveries(BodyReader bodies, Executor blocking) {
    this.bodies = bodies;
    this.blocking = blocking;
  }

  CompletableFuture<ReceiveMessagesResponse> complete(Result result, String receiver) {
    ReceiveMessagesResponse stored = result.reply().getReceiveMessages();
    if (stored.getMessagesCount() == 0) {
      return CompletableFuture.completedFuture(stored);
    }
    return CompletableFuture.supplyAsync(
        () -> complete(stored, result.deliveredStreams(), receiver), blocking);
  }

  private ReceiveMessagesResponse complete(
      ReceiveMessagesResponse stored, List<Long> streams, String receiver) {
    ReceiveMessagesResponse.Builder response =
        ReceiveMessagesResponse.newBuilder().setApplied(stored.getApplied());
    for (int i = 0; i < stored.getMessagesCount(); i++) {
      // 0 in a replayed answer: the message is not the agent's any more.
      if (streams.get(i) != 0) {
        response.addMessages(complete(stored.getMessages(i), streams.get(i), receiver));
      }
    }
    return response.build();
  }

  private Message complete(Message stored, long streamId, String receiver) {
    try {
      byte[] content =
          bodies
              .get(streamId, stored.getSeq())
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          "the content of a delivered message is missing: stream "
                              + streamId
                              + ", seq "
                              + stored.getSeq()));
      return Message.parseFrom(content).toBuilder()
          .setToAgent(receiver)
          .setDeliveryCount(stored.getDeliveryCount())
          .build();
    } catch (DamagedBodyException e) {
      throw damaged(e);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a stored message cannot be read", e);
    }
  }

  /** Nor does any other node that answers have it whole at the moment. */
  public static RefusedException damaged(DamagedBodyException e) {
    return RefusedException.retryLater(
        ErrorReason.NOT_READY,
        "a message is corrupt on this node's disk, and no reachable node has an "
            + "intact copy: "
            + e,
        1_000);
  }
}
