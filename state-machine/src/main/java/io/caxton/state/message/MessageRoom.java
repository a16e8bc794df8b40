package io.caxton.state.message;

import static io.caxton.state.frame.CommandKind.finishing;
import static io.caxton.state.frame.CommandKind.internal;
import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.conversation.ConversationChecks;
import io.caxton.state.conversation.ConversationStore;
import io.caxton.state.conversation.DeadMessages;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.ObligationStore;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.v1.AckMessagesRequest;
import io.caxton.v1.Command;
import io.caxton.v1.NackMessagesRequest;
import io.caxton.v1.ReceiveMessagesRequest;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.SettleDeadMessagesRequest;
import java.util.List;

/** What the frame knows of messages. */
public final class MessageRoom implements Room {
  public static final List<CommandKind<MessageRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getSendMessages, SendMessagesRequest::getCall)
              .policy(Footprint.BODIES, Demands::of, Audit.NONE)
              .with(
                  ConversationChecks::check,
                  room -> new SendMessages(room.replica, room.sending)::apply),
          ordinary(Command::getReceiveMessages, ReceiveMessagesRequest::getCall)
              .comparedAs(request -> request.toBuilder().clearWaitMillis().build())
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  ConversationChecks::check,
                  room -> new ReceiveMessages(room.replica, room.inboxes, room.mailRouting)::apply),
          finishing(Command::getAckMessages, AckMessagesRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  ConversationChecks::check,
                  room -> new AckMessages(room.replica, room.mailRouting)::apply),
          finishing(Command::getNackMessages, NackMessagesRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.NONE)
              .with(
                  ConversationChecks::check,
                  room -> new NackMessages(room.replica, room.inboxes, room.mailRouting)::apply),
          finishing(Command::getSettleDeadMessages, SettleDeadMessagesRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("messages", "action"))
              .with(
                  ConversationChecks::check,
                  room ->
                      new SettleDeadMessages(room.replica, room.deadMessages, room.mailRouting)
                          ::apply),
          internal(
              Command::getRedeliverMessages,
              room -> new RedeliverMessages(room.replica, room.inboxes)::apply));

  private final Replica replica;
  private final InboxStore inboxes;
  private final MailRouting mailRouting;
  private final SendRules sending;
  private final DeadMessages deadMessages;

  public MessageRoom(
      Replica replica,
      ConversationStore conversations,
      InboxStore inboxes,
      ObligationStore obligations,
      MailRouting mailRouting) {
    this.replica = replica;
    this.inboxes = inboxes;
    this.mailRouting = mailRouting;
    sending = new SendRules(replica, conversations, inboxes, obligations, mailRouting);
    deadMessages = conversations.deadMessages();
  }
}
