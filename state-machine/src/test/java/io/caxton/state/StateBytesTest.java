package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Result;
import io.caxton.state.testing.TestConversations;
import io.caxton.v1.Capability;
import io.caxton.v1.Command;
import io.caxton.v1.NewSagaStep;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.PutRouteRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.Record;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitTasksRequest;
import java.lang.management.ManagementFactory;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a state says it takes, beside what the heap says. */
@Tag("slow")
class StateBytesTest {
  private static final int COMMANDS_PER_RECORD = 500;

  /** A feed that keeps next to nothing: it is counted apart. */
  private static final Limits LIMITS =
      new Limits(
          1_000,
          1_000_000,
          1_000_000,
          10_000,
          100_000,
          16_384,
          16,
          1 << 20,
          8_192,
          ConversationLimits.BUILT_IN);

  /** The commands that fill a state with one kind of thing. */
  enum Kind {
    PLAIN_TASKS(50_000, i -> task(i, NewTask.newBuilder())),
    LARGE_TASKS(5_000, i -> task(i, NewTask.newBuilder().setPayload(bytes(5_000)))),
    DELAYED_TASKS(20_000, i -> task(i, NewTask.newBuilder().setDelayMillis(1_000_000 + i))),
    TASKS_FOR_A_CAPABILITY(20_000, i -> task(i, NewTask.newBuilder().setCapability("c"))),
    TASKS_WITH_A_KEY(20_000, i -> task(i, NewTask.newBuilder().setOrderingKey("key" + i))),
    TASKS_WITH_TIMEOUTS(
        20_000,
        i ->
            task(
                i,
                NewTask.newBuilder()
                    .setStartTimeoutMillis(1_000_000)
                    .setDeadlineWallMillis(2_000_000_000_000L))),
    SAGAS(10_000, StateBytesTest::saga),
    AGENTS(20_000, StateBytesTest::agent),
    SESSIONS(
        20_000, i -> Command.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance())),
    ROUTES(
        20_000,
        i -> Command.newBuilder().setPutRoute(PutRouteRequest.newBuilder().setName("r" + i))),
    QUEUES(
        10_000,
        i ->
            Command.newBuilder()
                .setPutQueue(
                    PutQueueRequest.newBuilder().setQueue(Queue.newBuilder().setName("q" + i)))),
    SCHEDULES(10_000, StateBytesTest::schedule),
    CONVERSATIONS(20_000, i -> i == 0 ? agent(0) : conversation(i)),
    MESSAGES(9_000, i -> i == 0 ? agent(0) : i == 1 ? conversation(1) : message(i));

    private final int count;
    private final IntFunction<Command.Builder> command;

    Kind(int count, IntFunction<Command.Builder> command) {
      this.count = count;
      this.command = command;
    }
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  @Tag("long")
  void shouldSayAboutWhatTheHeapHolds(Kind kind) throws Exception {
    StateMachine machine = new StateMachine(LIMITS);
    long before = usedBytes();
    for (int i = 0; i < kind.count; ) {
      Record.Builder record = Record.newBuilder().setVersion(1).setTick(1).setWallMillis(1);
      for (int j = 0; j < COMMANDS_PER_RECORD && i < kind.count; j++) {
        record.addCommands(kind.command.apply(i++));
      }
      // As it comes out of the log: it shares nothing with what was applied before.
      machine.apply(Record.parseFrom(record.build().toByteArray()), StateBytesTest::check);
    }

    machine.freeze();
    long held = usedBytes() - before - machine.unsavedBytes();

    System.out.printf(
        "%s: %d bytes each, said %d%n", kind, held / kind.count, machine.stateBytes() / kind.count);
    assertThat(machine.stateBytes()).isBetween(held * 4 / 5, held * 5 / 2);
  }

  private static void check(int index, Result result) {
    assertThat(result.reply().hasRefusal()).as("%s", result.reply()).isFalse();
  }

  private static long usedBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static ByteString bytes(int count) {
    return ByteString.copyFrom(new byte[count]);
  }

  private static Command.Builder task(int number, NewTask.Builder task) {
    if (task.getPayload().isEmpty()) {
      task.setPayload(bytes(256));
    }
    return Command.newBuilder()
        .setSubmitTasks(SubmitTasksRequest.newBuilder().addTasks(task.setId("task-" + number)));
  }

  private static Command.Builder saga(int number) {
    SubmitSagaRequest.Builder saga = SubmitSagaRequest.newBuilder().setSagaId("saga-" + number);
    for (int i = 0; i < 3; i++) {
      saga.addSteps(NewSagaStep.newBuilder().setTask(NewTask.newBuilder().setPayload(bytes(256))));
    }
    return Command.newBuilder().setSubmitSaga(saga);
  }

  private static Command.Builder agent(int number) {
    return Command.newBuilder()
        .setRegisterAgent(
            RegisterAgentRequest.newBuilder()
                .setAgentId("agent-" + number)
                .addCapabilities(Capability.newBuilder().setName("c")));
  }

  private static Command.Builder schedule(int number) {
    return Command.newBuilder()
        .setPutSchedule(
            PutScheduleRequest.newBuilder()
                .setSchedule(
                    Schedule.newBuilder()
                        .setId("schedule-" + number)
                        .setTask(NewTask.newBuilder().setPayload(bytes(256)))
                        .setSpec(
                            ScheduleSpec.newBuilder()
                                .setEvery(
                                    ScheduleSpec.Every.newBuilder().setEveryMillis(3_600_000)))));
  }

  private static Command.Builder conversation(int number) {
    return Command.newBuilder()
        .setOpenConversation(
            OpenConversationRequest.newBuilder()
                .setAgentId("agent-0")
                .setEpoch(1)
                .setConversationId("conversation-" + number));
  }

  private static Command.Builder message(int number) {
    return Command.newBuilder()
        .setSendMessages(
            SendMessagesRequest.newBuilder()
                .setAgentId("agent-0")
                .setEpoch(1)
                .addMessages(
                    TestConversations.message("conversation-1", "agent-0", "text " + number)));
  }
}
