package io.caxton.server.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.StateMachine;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotScrub;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.snapshot.run.RunRepair;
import io.caxton.v1.Command;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.Record;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubberTest {
  private static final long BYTES_PER_SECOND = 1_000;

  @TempDir Path directory;
  private SnapshotStore store;
  private SnapshotScrub files;

  @Test
  void shouldContinueItsPassAndRememberCorruptionAfterARestart() throws Exception {
    List<SnapshotRun> runs;
    try (Scrubber scrubber = restart()) {
      for (int index = 1; index <= 2; index++) {
        StateMachine machine = new StateMachine(Limits.BUILT_IN);
        machine.apply(
            Record.newBuilder()
                .setVersion(1)
                .addCommands(
                    Command.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()))
                .build(),
            (command, result) -> {});
        store.write(machine.freezeForSnapshot().source(), 1, index, Pacer.UNLIMITED);
      }
      runs = files.runs();
      assertThat(runs).hasSize(2);
      Files.delete(store.runFile(runs.getFirst().getName()).orElseThrow());

      assertThat(scrubber.step()).isEqualTo(Duration.ofMillis(runs.getFirst().getLengthBytes()));
    }

    try (Scrubber scrubber = restart()) {
      scrubber.recheck();
      scrubber.step();
      scrubber.step();

      assertThat(scrubber.passes()).isEqualTo(1);
      assertThat(scrubber.checkedBytes()).isEqualTo(runs.getLast().getLengthBytes());
      assertThat(files.corrupt()).containsOnlyKeys(runs.getFirst().getName());
    }
  }

  private Scrubber restart() throws IOException {
    store = SnapshotStore.open(directory.resolve("snapshots"));
    files = store.repairWith(new RunRepair(directory.resolve("scrub"), damage -> {}));
    return new Scrubber(files, directory.resolve("scrub/progress"), BYTES_PER_SECOND);
  }
}
