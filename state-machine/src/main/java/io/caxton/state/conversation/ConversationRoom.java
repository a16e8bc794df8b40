package io.caxton.state.conversation;

import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.v1.CloseConversationRequest;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteConversationRequest;
import io.caxton.v1.OpenConversationRequest;
import java.util.List;

/** What the frame knows of conversations. */
public final class ConversationRoom implements Room {
  public static final List<CommandKind<ConversationRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getOpenConversation, OpenConversationRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demands::of, Audit.NONE)
              .with(
                  ConversationChecks::check,
                  room -> new OpenConversation(room.replica, room.conversations)::apply),
          ordinary(Command::getCloseConversation, CloseConversationRequest::getCall)
              .policy(
                  Footprint.BY_PRIORITY,
                  Demand::exempt,
                  Audit.of("conversation_id")
                      .onlyIf(command -> command.getCloseConversation().getAsOperator()))
              .with(
                  ConversationChecks::check,
                  room -> new CloseConversation(room.replica, room.mailRouting)::apply),
          ordinary(Command::getDeleteConversation, DeleteConversationRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("conversation_id"))
              .with(
                  ConversationChecks::check,
                  room ->
                      new DeleteConversation(room.replica, room.conversations, room.mailRouting)
                          ::apply));

  private final Replica replica;
  private final ConversationStore conversations;
  private final MailRouting mailRouting;
  private final ObligationStore obligations;
  private final MailSweep sweep;

  public ConversationRoom(
      Replica replica,
      ConversationStore conversations,
      InboxStore inboxes,
      ObligationStore obligations,
      MailRouting mailRouting) {
    this.replica = replica;
    this.conversations = conversations;
    this.mailRouting = mailRouting;
    this.obligations = obligations;
    sweep = new MailSweep(replica, conversations, inboxes, obligations, mailRouting);
  }

  @Override
  public void rebuild(Fleet fleet) {
    conversations.rebuild(fleet);
    obligations.timers().refresh(fleet);
    FleetMail.of(fleet).rebuild();
  }

  @Override
  public boolean sweepFirst() {
    return sweep.sweepFirst();
  }
}
