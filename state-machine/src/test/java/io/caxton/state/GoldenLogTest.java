package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.v1.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What released builds made of their logs, this one makes of them, too: else replicas of the two
 * would differ, and a node that is upgraded would differ from what it was. Never write such a log
 * again to make this pass: see docs/internals/extending.md.
 */
class GoldenLogTest {
  private static final Path RELEASED = Path.of("src/test/resources/released");
  private static final int LOADS = 5;

  /** A digest reads the whole state, so only the long tier takes one after every record. */
  private static final int RECORDS_PER_DIGEST = Boolean.getBoolean("caxton.long") ? 1 : 31;

  @TempDir Path directory;

  /** Of every released build. */
  static List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.walk(RELEASED)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("logs")
  void shouldGiveTheRepliesAndTheStatesOfTheReleasedBuild(Path log) throws IOException {
    StateMachine machine = new StateMachine(GoldenLog.Under.of(log).limits());
    List<GoldenLog.Entry> entries = GoldenLog.read(log);
    for (int i = 0; i < entries.size(); i++) {
      replay(log, entries, i, machine);
    }
  }

  @ParameterizedTest
  @MethodSource("logs")
  @Tag("long")
  void shouldDoSoFromItsSnapshots(Path log) throws Exception {
    Limits limits = GoldenLog.Under.of(log).limits();
    StateMachine machine = new StateMachine(limits);
    SnapshotStore store = SnapshotStore.open(directory);
    List<GoldenLog.Entry> entries = GoldenLog.read(log);
    for (int i = 0; i < entries.size(); i++) {
      replay(log, entries, i, machine);
      if ((i + 1) % (entries.size() / LOADS) == 0) {
        store.write(machine.freezeForSnapshot().source(), 1, i + 1, Pacer.UNLIMITED);
        machine =
            store.loadNewestWhole(() -> new StateLoader(limits)).newest().orElseThrow().machine();
      }
    }
  }

  private static void replay(
      Path log, List<GoldenLog.Entry> entries, int index, StateMachine machine) {
    GoldenLog.Entry then = entries.get(index);
    List<Reply> replies = GoldenLog.replies(machine, then.record());
    boolean compared = (entries.size() - 1 - index) % RECORDS_PER_DIGEST == 0;
    long digest = compared ? machine.freeze().digest() : then.digest();
    check(log, index, then, new GoldenLog.Entry(then.record(), replies, digest));
  }

  private static void check(Path log, int index, GoldenLog.Entry then, GoldenLog.Entry now) {
    if (now.equals(then)) {
      return;
    }
    String where = "record " + index + " (the first is 0) of " + log;
    for (int i = 0; i < then.replies().size(); i++) {
      Reply reply = now.replies().get(i);
      assertThat(reply.toString())
          .as("%s: the reply to its command %d, %s", where, i, then.record().getCommands(i))
          .isEqualTo(then.replies().get(i).toString());
    }
    throw new AssertionError(
        "the state differs from the released build's after "
            + where
            + ", all replies are the same. In which rows: compare what the two builds print for\n"
            + "  bin/keep-release --rows state-machine/"
            + log
            + " "
            + index
            + " [the other build's lib folder]"
            + "\nAdd -Dcaxton.long=true to find the first record after which it differs."
            + "\nThe record: "
            + then.record());
  }
}
