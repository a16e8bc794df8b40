package io.caxton.server.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.error.RefusedException;
import io.caxton.server.storage.FreeSpace;
import io.caxton.state.Commands;
import io.caxton.state.frame.Priority;
import io.caxton.v1.AppendEventsRequest;
import io.caxton.v1.BeginCheckpointRequest;
import io.caxton.v1.Command;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.MessageId;
import io.caxton.v1.PutCheckpointChunkRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.PutRouteRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.SendMessagesRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdmissionTest {
  private static final List<Command> WITH_BODIES =
      List.of(
          Command.newBuilder().setAppendEvents(AppendEventsRequest.getDefaultInstance()).build(),
          Command.newBuilder().setSendMessages(SendMessagesRequest.getDefaultInstance()).build(),
          Command.newBuilder().setCommit(CommitRequest.getDefaultInstance()).build(),
          Command.newBuilder()
              .setPutCheckpointChunk(PutCheckpointChunkRequest.getDefaultInstance())
              .build());
  private static final long ROOM = 1L << 30;
  private static final Command WITHOUT =
      Command.newBuilder().setCompleteTasks(CompleteTasksRequest.getDefaultInstance()).build();

  private static final List<Command> STAYING =
      List.of(
          WITH_BODIES.get(0),
          Command.newBuilder().setPutSchedule(PutScheduleRequest.getDefaultInstance()).build(),
          Command.newBuilder()
              .setBeginCheckpoint(BeginCheckpointRequest.getDefaultInstance())
              .build());
  private static final List<Command> HELPING =
      List.of(
          Command.newBuilder().setRegisterAgent(RegisterAgentRequest.getDefaultInstance()).build(),
          Command.newBuilder().setPutQueue(PutQueueRequest.getDefaultInstance()).build(),
          Command.newBuilder().setPutRoute(PutRouteRequest.getDefaultInstance()).build());

  @TempDir private Path dir;
  private final BodyMemory memory = new BodyMemory(1_000);
  private long stateBytes;
  private final StateMemory state = new StateMemory(ROOM, () -> stateBytes, memory);

  private FreeSpace disk(long bytesMin) throws IOException {
    FreeSpace disk = new FreeSpace(dir, bytesMin);
    disk.look();
    return disk;
  }

  private static void assertRefused(
      Admission admission, Command request, Priority priority, ErrorReason reason) {
    assertThatThrownBy(() -> admission.check(request, priority))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.refusal().getReason()).isEqualTo(reason));
  }

  @Test
  void shouldTakeNothingThatWaitsForASnapshotWhenItsShareOfTheHeapIsNearlyUsed()
      throws IOException {
    Admission admission = new Admission(disk(0), state, memory);
    memory.set(750);
    for (Command request : WITH_BODIES) {
      assertThatCode(() -> admission.check(request, Priority.NEW_WORK)).doesNotThrowAnyException();
    }

    memory.set(751);
    for (Command request : WITH_BODIES) {
      for (Priority priority : Priority.values()) {
        assertRefused(admission, request, priority, ErrorReason.OVERLOADED);
      }
    }
    assertRefused(admission, WITHOUT, Priority.NEW_WORK, ErrorReason.OVERLOADED);
    assertThatCode(() -> admission.check(WITHOUT, Priority.FINISHING)).doesNotThrowAnyException();

    memory.set(0);
    for (Command request : WITH_BODIES) {
      assertThatCode(() -> admission.check(request, Priority.NEW_WORK)).doesNotThrowAnyException();
    }
  }

  @Test
  void shouldAdmitOnlyDeletesOfDocumentsWhenDiskAndMemoryAreFull() throws IOException {
    Admission admission = new Admission(disk(Long.MAX_VALUE), state, memory);
    memory.set(1_000);
    stateBytes = 2 * state.bytesMax();
    state.look();
    Command.Builder command = Command.newBuilder();

    command.getPurgeDocumentsBuilder();
    admission.check(command.build(), Commands.priority(command.build()));
    command.getWriteDocumentsBuilder().addWritesBuilder().setDelete(true);
    admission.check(command.build(), Commands.priority(command.build()));

    command.getWriteDocumentsBuilder().addWritesBuilder().setValue(ByteString.EMPTY);
    assertRefused(admission, command.build(), Priority.ORDINARY, ErrorReason.DISK_LOW);
  }

  @Test
  void shouldTakeNoNewWorkWhenTheDiskIsLow() throws IOException {
    Admission admission = new Admission(disk(Long.MAX_VALUE), state, memory);

    for (Priority priority : Priority.values()) {
      if (priority == Priority.NEW_WORK) {
        assertRefused(admission, WITHOUT, priority, ErrorReason.DISK_LOW);
      } else {
        assertThatCode(() -> admission.check(WITHOUT, priority)).doesNotThrowAnyException();
      }
    }
  }

  @Test
  void shouldTakeNothingThatStaysWhenTheStateFillsTheHeap() throws IOException {
    Admission admission = new Admission(disk(0), state, memory);
    stateBytes = state.bytesMax();
    state.look();
    for (Command request : STAYING) {
      assertThatCode(() -> admission.check(request, Priority.ORDINARY)).doesNotThrowAnyException();
    }
    assertThatCode(() -> admission.check(WITHOUT, Priority.NEW_WORK)).doesNotThrowAnyException();

    stateBytes++;
    state.look();
    for (Command request : STAYING) {
      assertRefused(admission, request, Priority.ORDINARY, ErrorReason.MEMORY_LOW);
    }
    assertRefused(admission, WITHOUT, Priority.NEW_WORK, ErrorReason.MEMORY_LOW);
    assertThatCode(() -> admission.check(WITHOUT, Priority.FINISHING)).doesNotThrowAnyException();
    for (Command request : HELPING) {
      assertThatCode(() -> admission.check(request, Priority.ORDINARY)).doesNotThrowAnyException();
    }
  }

  @Test
  void shouldTakeSomeWorkersHoweverFarNewWorkHasOvershotTheBound() throws IOException {
    Admission admission = new Admission(disk(0), state, memory);
    stateBytes = 2 * state.bytesMax();
    state.look();

    for (Command request : HELPING) {
      assertThatCode(() -> admission.check(request, Priority.ORDINARY)).doesNotThrowAnyException();
    }
    // however many come, as long as the state does not grow
    for (int i = 0; i < 100_000; i++) {
      assertThat(state.admitsHelp(100)).isTrue();
    }
    // and some more if it does
    stateBytes += state.bytesMax() / 64;
    state.look();
    assertThat(state.admitsHelp((int) (state.bytesMax() / 64))).isTrue();

    for (Command request : HELPING) {
      assertRefused(admission, request, Priority.ORDINARY, ErrorReason.MEMORY_LOW);
    }
    assertThatCode(() -> admission.check(WITHOUT, Priority.FINISHING)).doesNotThrowAnyException();

    stateBytes = 0;
    state.look();
    stateBytes = 2 * state.bytesMax();
    state.look();
    assertThat(state.admitsHelp(0)).isTrue();
  }

  @Test
  void shouldTakeBodiesOnLowDiskOnlyWithWhatEndsSomething() throws IOException {
    Admission admission = new Admission(disk(Long.MAX_VALUE), state, memory);

    for (Command request : WITH_BODIES) {
      assertRefused(admission, request, Priority.FINISHING, ErrorReason.DISK_LOW);
    }
    for (CommitRequest.Builder ending :
        List.of(
            CommitRequest.newBuilder().addCompletions(Completion.getDefaultInstance()),
            CommitRequest.newBuilder().addAcks(MessageId.getDefaultInstance()))) {
      Command request = Command.newBuilder().setCommit(ending).build();
      assertThatCode(() -> admission.check(request, Priority.FINISHING)).doesNotThrowAnyException();
    }
  }
}
