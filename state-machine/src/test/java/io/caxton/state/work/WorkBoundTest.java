package io.caxton.state.work;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Command;
import io.caxton.v1.Reply;
import io.caxton.v1.Sweep;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Applies the largest command of every kind, and then every timer, to states with the largest rows.
 * Work is measured as the heap that a command retains and allocates, not by the limit's own count.
 * The long tier uses every LargeState with 1,000 rows; -Dcaxton.rows=100 shortens it.
 */
@Tag("slow")
class WorkBoundTest {
  private static final long RETAINED_BYTES_MAX = 24 << 20;

  /** What ends all grants of an agent at once is limited by what one agent may hold. */
  private static final long AGENT_BYTES_MAX = 136 << 20;

  /** A full inbox has 10,000 messages, each of which reads and changes its conversation. */
  private static final long INBOX_BYTES_MAX = 64 << 20;

  private static final Set<Command.RequestCase> AGENT_WIDE =
      Set.of(
          Command.RequestCase.COMMIT,
          Command.RequestCase.REGISTER_AGENT,
          Command.RequestCase.BEGIN_RECOVERY,
          Command.RequestCase.DEREGISTER_AGENT,
          Command.RequestCase.SWEEP);

  /** Reading, parsing and encoding a row copy it several times. */
  private static final int ALLOCATION_FACTOR = 16;

  private static final Command SWEEP =
      Command.newBuilder().setSweep(Sweep.newBuilder().setItemsMax(1_000)).build();
  private static final List<Command> REQUESTS =
      LargestRequests.of(Seeds.of(WorkBoundTest.class, 1)[0]);

  @TempDir Path directory;
  private final Set<String> violations = new TreeSet<>();

  @Test
  void shouldBoundEveryCommandAndTimerOfWaitingRuns() throws Exception {
    check(LargeState.Kind.SIGNAL_WAITS, 40);
  }

  @Tag("long")
  @Timeout(1_800)
  @ParameterizedTest
  @EnumSource(LargeState.Kind.class)
  void shouldBoundEveryCommandAndTimerAtTheLargestBatchSize(LargeState.Kind kind) throws Exception {
    check(kind, Integer.getInteger("caxton.rows", 1_000));
  }

  private void check(LargeState.Kind kind, int rows) throws Exception {
    LargeState state = new LargeState(directory, kind, rows, FeatureLevel.NEWEST);
    TestReplica replica = state.replica;
    for (Command request : REQUESTS) {
      if (!measure(kind, replica, LargestRequests.forState(request, state.targets)).hasRefusal()) {
        measure(kind, replica, SWEEP);
        state.load();
      }
    }
    for (long millis = LargeState.DUE_MILLIS;
        millis < Duration.ofDays(200).toMillis();
        millis *= 8) {
      replica.tick += millis;
      replica.wallMillis += millis;
      while (measure(kind, replica, SWEEP).getSweep().getItems() > 0) {
        if (replica.machine.unsavedBytes() > RETAINED_BYTES_MAX) {
          state.save();
        }
      }
    }
    assertThat(violations).isEmpty();
  }

  private Reply measure(LargeState.Kind kind, TestReplica replica, Command command) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long retained = -replica.machine.unsavedBytes() - replica.machine.stateBytes();
    long allocated = -threads.getCurrentThreadAllocatedBytes();
    Reply reply = replica.apply(command).reply();
    allocated += threads.getCurrentThreadAllocatedBytes();
    retained += replica.machine.unsavedBytes() + replica.machine.stateBytes();
    replica.results.clear();
    boolean holdsLargeTasks = kind == LargeState.Kind.RUNNING || kind == LargeState.Kind.SAGAS;
    long max =
        holdsLargeTasks && AGENT_WIDE.contains(command.getRequestCase())
            ? AGENT_BYTES_MAX
            : RETAINED_BYTES_MAX;
    // An inbox moves as a whole to keep its order, which reads much more than it retains.
    boolean movesInbox =
        kind == LargeState.Kind.MESSAGES && AGENT_WIDE.contains(command.getRequestCase());
    if (retained > max || allocated > ALLOCATION_FACTOR * (movesInbox ? INBOX_BYTES_MAX : max)) {
      violations.add(
          command.getRequestCase()
              + " retained "
              + (retained >> 20)
              + " MiB and allocated "
              + (allocated >> 20)
              + " MiB");
    }
    return reply;
  }
}
