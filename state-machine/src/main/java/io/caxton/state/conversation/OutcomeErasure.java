package io.caxton.state.conversation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.state.body.BodyVisitor;
import io.caxton.state.body.DamagedBodyException;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.state.view.State;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Conversation;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.Message;
import io.caxton.v1.MessageId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds and deletes outcome messages. A conversation can lose bodies only from its beginning. */
public record OutcomeErasure(ConversationStore conversations, MailRouting routing) {
  /** A list of this many erasures stands for all of them. */
  public static final int ERASURES_MAX = 64;

  public void erase(Fleet fleet, ErasedItem item, ChangeFoundTasks request) {
    MessageId id = item.hasMessage() ? item.getMessage() : item.getSharedMessage();
    ConversationEntry conversation = FleetMail.of(fleet).conversation(id.getConversationId());
    if (conversation == null
        || conversation.row().getOpenedPosition() > request.getFoundPosition()) {
      return;
    }
    if (item.hasMessage()) {
      Optional.ofNullable(conversation.message(id.getSeq())).ifPresent(routing::ack);
      Optional.ofNullable(conversation.deadMessage(id.getSeq()))
          .ifPresent(conversations.deadMessages()::drop);
    }
    // An erasure that only finishes the work of others does not wait for their messages.
    List<Long> added = id.getSeq() == 0 ? List.of() : request.getErasuresList();
    conversations.eraseThrough(
        conversation,
        id.getSeq(),
        Stream.concat(conversation.row().getErasuresList().stream(), added.stream())
            .distinct()
            .limit(ERASURES_MAX)
            .toList());
  }

  /** The messages for which {@link #erase} has something to do. */
  public static List<ErasedItem> find(
      State state,
      String fleet,
      List<Long> erasures,
      Predicate<Message> erased,
      Predicate<Message> shared) {
    List<ErasedItem> found = new ArrayList<>();
    for (Conversation row : all(state, fleet)) {
      MessageId.Builder id = MessageId.newBuilder().setConversationId(row.getId());
      LongPredicate waits = seq -> state.inbox(fleet).containsKey(MailKeys.of(row.getId(), seq));
      read(
          state,
          row,
          message -> {
            long seq = message.getSeq();
            if (!message.getFromAgent().isEmpty()) {
              return;
            }
            boolean marked = seq <= row.getErasedSeq() && holdsUp(row, erasures);
            if ((!marked || waits.test(seq)) && erased.test(message)) {
              found.add(ErasedItem.newBuilder().setMessage(id.setSeq(seq)).build());
            } else if (!marked && shared.test(message)) {
              found.add(ErasedItem.newBuilder().setSharedMessage(id.setSeq(seq)).build());
            }
          });
      if (isHeldUp(row) && !waits.test(row.getFirstSeq())) {
        found.add(ErasedItem.newBuilder().setSharedMessage(id.clearSeq()).build());
      }
    }
    return found;
  }

  /**
   * The conversations in which an unacknowledged message keeps an outcome of this erasure stored.
   */
  public static List<Conversation> heldUp(State state, String fleet, long erasure) {
    return all(state, fleet).stream()
        .filter(row -> isHeldUp(row) && holdsUp(row, List.of(erasure)))
        .toList();
  }

  private static boolean holdsUp(Conversation row, List<Long> erasures) {
    return row.getErasuresCount() == ERASURES_MAX || row.getErasuresList().containsAll(erasures);
  }

  private static boolean isHeldUp(Conversation row) {
    return row.getErasedSeq() >= row.getFirstSeq();
  }

  private static List<Conversation> all(State state, String fleet) {
    return Stream.of(true, false)
        .flatMap(
            open -> {
              byte[] from = ConversationKeys.listed("", open, OutcomeMail.PREFIX);
              return state
                  .conversations(fleet)
                  .scan(ConversationKeys.listed("", open), from, IndexKey.after(from), false);
            })
        .toList();
  }

  private static void read(State state, Conversation row, Consumer<Message> each) {
    BodyVisitor parse =
        (seq, array, offset, length) -> {
          try {
            each.accept(Message.parser().parseFrom(array, offset, length));
            return true;
          } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
          }
        };
    try {
      long next = row.getFirstSeq();
      while (next <= row.getLastSeq()) {
        // The first bodies may have been deleted since the state was frozen.
        next =
            Math.max(
                next + 1, state.bodies().read(row.getStreamId(), next, row.getLastSeq(), parse));
      }
    } catch (DamagedBodyException e) {
      throw new IllegalStateException(e);
    }
  }
}
