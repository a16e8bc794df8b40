package io.caxton.state.commit;

import static io.caxton.state.frame.CommandKind.finishing;

import io.caxton.state.conversation.ConversationStore;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.ObligationStore;
import io.caxton.state.document.DocumentStore;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.journal.JournalAppends;
import io.caxton.state.message.SendRules;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.state.task.CompleteTasks;
import io.caxton.state.task.SubmitTasks;
import io.caxton.state.value.ValueStore;
import io.caxton.v1.Command;
import io.caxton.v1.CommitRequest;
import java.util.List;

/** What the frame knows of commits. */
public final class CommitRoom implements Room {
  public static final List<CommandKind<CommitRoom, ?>> COMMANDS =
      List.of(
          finishing(Command::getCommit, CommitRequest::getCall)
              .policy(CommitRoom::footprint, Demands::of, Audit.NONE)
              .with(CommitChecks::check, room -> room.commit::apply));

  private final Replica replica;
  private final Commit commit;
  private final CompleteTasks completes;

  public CommitRoom(
      Replica replica,
      QueueStore queues,
      TaskStore tasks,
      ConversationStore conversations,
      InboxStore inboxes,
      ObligationStore obligations,
      MailRouting mailRouting,
      ValueStore values,
      DocumentStore documents) {
    this.replica = replica;
    completes = new CompleteTasks(replica, tasks);
    commit =
        new Commit(
            replica,
            tasks.compensations(),
            mailRouting,
            new JournalAppends(replica),
            completes,
            new SubmitTasks(replica, queues, tasks),
            new SendRules(replica, conversations, inboxes, obligations, mailRouting),
            values,
            documents);
  }

  public LateCommit late() {
    return new LateCommit(replica.progress(), commit, completes);
  }

  private static Footprint footprint(CommitRequest request) {
    return Demands.finishes(request) ? Footprint.RESULTS : Footprint.BODIES;
  }
}
