package io.caxton.state;

import io.caxton.state.access.AccessRoom;
import io.caxton.state.agent.AgentRoom;
import io.caxton.state.apart.ApartRoom;
import io.caxton.state.audit.AuditLog;
import io.caxton.state.budget.BudgetRoom;
import io.caxton.state.checkpoint.CheckpointRoom;
import io.caxton.state.commit.CommitRoom;
import io.caxton.state.conversation.ConversationRoom;
import io.caxton.state.deadletter.DeadLetterRoom;
import io.caxton.state.document.DocumentRoom;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Handler;
import io.caxton.state.frame.Room;
import io.caxton.state.group.GroupRoom;
import io.caxton.state.incident.IncidentRoom;
import io.caxton.state.journal.JournalRoom;
import io.caxton.state.message.MessageRoom;
import io.caxton.state.question.QuestionRoom;
import io.caxton.state.queue.QueueRoom;
import io.caxton.state.quota.QuotaRoom;
import io.caxton.state.recovery.RecoveryRoom;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.route.RouteRoom;
import io.caxton.state.run.RunRoom;
import io.caxton.state.saga.SagaRoom;
import io.caxton.state.schedule.ScheduleRoom;
import io.caxton.state.session.SessionRoom;
import io.caxton.state.task.RunGrants;
import io.caxton.state.task.TaskRoom;
import io.caxton.state.value.ValueRoom;
import io.caxton.v1.Command;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The rooms of one replica: each command goes to the one that declares it. */
final class Rooms {
  // The order in which things are swept, forgotten and rebuilt: part of the replicated state.
  private static final List<Noun<?>> NOUNS =
      List.of(
          new Noun<>(
              QueueRoom.COMMANDS,
              stores -> new QueueRoom(stores.replica, stores.queues, stores.tasks)),
          new Noun<>(
              AgentRoom.COMMANDS,
              stores ->
                  new AgentRoom(
                      stores.replica,
                      stores.tasks,
                      stores.mailRouting,
                      stores.uploads,
                      stores.recoveries,
                      stores.agents)),
          new Noun<>(
              TaskRoom.COMMANDS,
              stores -> new TaskRoom(stores.replica, stores.queues, stores.tasks)),
          new Noun<>(
              RecoveryRoom.COMMANDS,
              stores ->
                  new RecoveryRoom(
                      stores.replica,
                      stores.tasks,
                      stores.mailRouting,
                      stores.uploads,
                      stores.recoveries,
                      stores.agents)),
          new Noun<>(
              SagaRoom.COMMANDS,
              stores -> new SagaRoom(stores.replica, stores.queues, stores.tasks, stores.sagas)),
          new Noun<>(JournalRoom.COMMANDS, stores -> new JournalRoom(stores.replica)),
          new Noun<>(
              CheckpointRoom.COMMANDS,
              stores -> new CheckpointRoom(stores.replica, stores.uploads)),
          new Noun<>(
              ConversationRoom.COMMANDS,
              stores ->
                  new ConversationRoom(
                      stores.replica,
                      stores.conversations,
                      stores.inboxes,
                      stores.obligations,
                      stores.mailRouting)),
          new Noun<>(
              ScheduleRoom.COMMANDS,
              stores ->
                  new ScheduleRoom(stores.replica, stores.queues, stores.tasks, stores.schedules)),
          new Noun<>(
              SessionRoom.COMMANDS, stores -> new SessionRoom(stores.replica, stores.sessions)),
          new Noun<>(
              RouteRoom.COMMANDS, stores -> new RouteRoom(stores.replica, stores.mailRouting)),
          new Noun<>(
              MessageRoom.COMMANDS,
              stores ->
                  new MessageRoom(
                      stores.replica,
                      stores.conversations,
                      stores.inboxes,
                      stores.obligations,
                      stores.mailRouting)),
          new Noun<>(
              DeadLetterRoom.COMMANDS,
              stores ->
                  new DeadLetterRoom(
                      stores.replica, stores.queues, stores.tasks, stores.repairs, stores.erasure)),
          new Noun<>(BudgetRoom.COMMANDS, stores -> new BudgetRoom(stores.replica, stores.budgets)),
          new Noun<>(
              QuestionRoom.COMMANDS, stores -> new QuestionRoom(stores.replica, stores.questions)),
          new Noun<>(GroupRoom.COMMANDS, stores -> new GroupRoom(stores.replica, stores.groups)),
          new Noun<>(
              RunRoom.COMMANDS,
              stores ->
                  new RunRoom(
                      stores.replica,
                      stores.tasks,
                      stores.waits,
                      stores.questions,
                      stores.groups,
                      stores.runs,
                      new RunGrants(stores.replica, stores.tasks))),
          new Noun<>(AccessRoom.COMMANDS, stores -> new AccessRoom(stores.replica, stores.access)),
          new Noun<>(IncidentRoom.COMMANDS, stores -> new IncidentRoom(stores.replica)),
          new Noun<>(CommitRoom.COMMANDS, Rooms::commits),
          new Noun<>(QuotaRoom.COMMANDS, stores -> stores.quotas),
          new Noun<>(
              ValueRoom.COMMANDS,
              stores -> new ValueRoom(stores.replica, stores.values, stores.conflicts)),
          new Noun<>(
              ApartRoom.COMMANDS,
              stores ->
                  new ApartRoom(
                      stores.replica, stores.values, stores.conflicts, commits(stores).late())),
          new Noun<>(
              DocumentRoom.COMMANDS,
              stores ->
                  new DocumentRoom(stores.replica, stores.documents, stores.erasure.documents())),
          // Last, so that it waits for the deletions of all other rooms.
          new Noun<>(ScrubRoom.COMMANDS, stores -> stores.scrubs));

  private final Replica replica;
  private final AuditLog audit;
  private final QuotaRoom quotas;
  private final List<Room> rooms = new ArrayList<>();
  // By the number of the command's field; null for a command that this version does not know.
  private final Handler<Command>[] handlers = newHandlers();

  /**
   * @param room makes the one of a replica
   */
  private record Noun<R extends Room>(List<CommandKind<R, ?>> commands, Function<Stores, R> room) {
    Room open(Stores stores, Handler<Command>[] handlers) {
      R opened = room.apply(stores);
      bind(commands, opened, handlers);
      return opened;
    }
  }

  Rooms(Stores stores) {
    replica = stores.replica;
    audit = stores.audit;
    quotas = stores.quotas;
    for (Noun<?> noun : NOUNS) {
      rooms.add(noun.open(stores, handlers));
    }
    bind(ReplicaRoom.COMMANDS, new ReplicaRoom(stores.replica, rooms), handlers);
  }

  private static CommitRoom commits(Stores stores) {
    return new CommitRoom(
        stores.replica,
        stores.queues,
        stores.tasks,
        stores.conversations,
        stores.inboxes,
        stores.obligations,
        stores.mailRouting,
        stores.values,
        stores.documents);
  }

  private static <R> void bind(
      List<CommandKind<R, ?>> commands, R room, Handler<Command>[] handlers) {
    for (CommandKind<R, ?> kind : commands) {
      handlers[kind.name().getNumber()] = kind.in(room);
    }
  }

  @SuppressWarnings("unchecked")
  private static Handler<Command>[] newHandlers() {
    return new Handler[CommandKind.NUMBER_MAX + 1];
  }

  /** The kinds of all nouns, by the number of the command's field; null where there is none. */
  static CommandKind<?, ?>[] kinds() {
    List<CommandKind<?, ?>> all = new ArrayList<>(ReplicaRoom.COMMANDS);
    NOUNS.forEach(noun -> all.addAll(noun.commands()));
    CommandKind<?, ?>[] kinds = new CommandKind<?, ?>[CommandKind.NUMBER_MAX + 1];
    all.forEach(kind -> kinds[kind.name().getNumber()] = kind);
    return kinds;
  }

  /** In their order. */
  List<Room> all() {
    return rooms;
  }

  Reply apply(Command command) {
    Handler<Command> handler = handlers[command.getRequestCase().getNumber()];
    if (handler == null) {
      // Of a newer version: going on would make this replica differ from those that know it.
      throw new IllegalStateException(
          "the Raft log contains a command that this version does not know; upgrade this node");
    }
    replica.setStampedBytes(command.getStoredBytes());
    Optional<Refusal> overQuota = quotas.check(Commands.request(command));
    if (overQuota.isPresent()) {
      return Refusals.reply(overQuota.get());
    }
    Reply reply = handler.apply(command);
    replica.drawConsequences();
    int stoppedAt = replica.work().stoppedAt();
    audit.record(stoppedAt == 0 ? command : Batches.before(command, stoppedAt), reply);
    return stoppedAt == 0
        ? reply
        : reply.toBuilder().setRemainder(Batches.from(command, stoppedAt)).build();
  }
}
