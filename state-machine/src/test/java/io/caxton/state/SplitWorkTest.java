package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.run.RunInvariantsTest;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.v1.Command;
import io.caxton.v1.Record;
import io.caxton.v1.Reply;
import io.caxton.v1.Sweep;
import io.caxton.v1.Task;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories with large payloads, under a work limit so low that most work is split or
 * deferred.
 */
class SplitWorkTest {
  private static final ByteString LARGE =
      ByteString.copyFrom(new byte[TaskContent.INLINE_BYTES_MAX + 1]);

  static long[] seeds() {
    return Seeds.of(SplitWorkTest.class, Seeds.rounds(1, 6));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldFinishDeferredWorkAndEqualARestartedReplica(long seed, @TempDir Path directory) {
    TestReplica live = new TestReplica(RandomHistory.LIMITS);
    TestReplica restarted = new TestReplica(RandomHistory.LIMITS);
    for (TestReplica replica : List.of(live, restarted)) {
      replica.tick = 0;
      replica.raiseLevel();
    }
    SnapshotChain snapshots = new SnapshotChain(directory, RandomHistory.LIMITS);
    RandomHistory history = new RandomHistory(seed);
    Random random = new Random(seed);
    Deque<Command> remainders = new ArrayDeque<>();
    int splits = 0;
    for (int i = 1; i <= Seeds.rounds(800, 2_000); i++) {
      Record record =
          ((Record) enlarge(history.next(live.machine.freeze()), random))
              .toBuilder().addAllCommands(remainders).build();
      splits += remainders.size();
      remainders.clear();
      int limit = 1 + random.nextInt(6 << 10);
      List<Reply> replies = apply(live, record, limit);
      assertThat(apply(restarted, record, limit)).isEqualTo(replies);
      replies.stream()
          .filter(Reply::hasRemainder)
          .forEach(reply -> remainders.add(reply.getRemainder()));
      replies.stream()
          .filter(Reply::hasOpenSession)
          .forEach(reply -> history.opened(reply.getOpenSession().getSessionId()));
      if (i % 100 == 0) {
        restarted.machine = snapshots.next(restarted.machine, random);
      }
      if (i % 20 == 0) {
        // The history's wall clock may have stepped back since work was deferred.
        Record sweep =
            record.toBuilder()
                .setWallMillis(record.getWallMillis() + 1_000)
                .clearCommands()
                .addCommands(Command.newBuilder().setSweep(Sweep.newBuilder().setItemsMax(1_000)))
                .build();
        drain(live, sweep);
        drain(restarted, sweep);
        assertThat(restarted.machine.freeze().digest()).isEqualTo(live.machine.freeze().digest());
        Invariants.check(live.machine);
        check(live.machine.freeze().fleet(""));
      }
    }
    assertThat(splits).isPositive();
  }

  private static List<Reply> apply(TestReplica replica, Record record, int limit) {
    Inside.replica(replica.machine).work().lowerTo(limit);
    List<Reply> replies = new ArrayList<>();
    replica.machine.apply(record, (index, result) -> replies.add(result.reply()));
    return replies;
  }

  private static void drain(TestReplica replica, Record sweep) {
    for (int i = 0; apply(replica, sweep, 8 << 10).getFirst().getSweep().getItems() > 0; i++) {
      assertThat(i).as("sweeps without an end").isLessThan(2_000);
    }
  }

  private static void check(FleetView fleet) {
    assertThat(fleet.rows(FleetTable.JOBS)).isEmpty();
    RunInvariantsTest.check(fleet);
    long owned =
        fleet.rows(FleetTable.SIGNALS).values().stream()
            .filter(signal -> signal.getSeparateBytes() > 0)
            .count();
    for (Task row : fleet.rows(FleetTable.TASKS).values()) {
      Task task = TaskContent.whole(fleet, row);
      assertThat(task.hasCompensation()).isEqualTo(row.hasCompensation());
      owned +=
          Stream.of(task.getPayload(), task.getResult(), task.getCompensation().getPayload())
              .filter(LARGE::equals)
              .count();
    }
    assertThat((long) fleet.rows(FleetTable.PAYLOADS).size()).isEqualTo(owned);
  }

  private static Object enlarge(Object value, Random random) {
    if (value instanceof List<?> list) {
      return list.stream().map(item -> enlarge(item, random)).toList();
    }
    if (!(value instanceof Message message)) {
      return value;
    }
    Message.Builder builder = message.toBuilder();
    message
        .getAllFields()
        .forEach((field, inner) -> builder.setField(field, enlarge(inner, random)));
    message.getDescriptorForType().getFields().stream()
        .filter(
            field ->
                field.getType() == FieldDescriptor.Type.BYTES
                    && Set.of("payload", "result").contains(field.getName())
                    && random.nextBoolean())
        .forEach(field -> builder.setField(field, LARGE));
    return builder.build();
  }
}
