package io.caxton.state.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.state.snapshot.run.Disk;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.v1.SnapshotManifest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing is deleted on the strength of a snapshot file that is corrupt. */
class SnapshotVerificationTest {
  @TempDir Path directory;
  private final MapState state = new MapState();
  private SnapshotStore store;
  private String corruptedPrefix = "none";
  private int index;

  @BeforeEach
  void open() throws IOException {
    store = SnapshotStore.open(directory, new CorruptingDisk(), Samples.SMALL);
    for (int i = 0; i < 500; i++) {
      state.put("tasks", "t" + i, "value");
    }
  }

  private SnapshotManifest snapshot() throws Exception {
    SnapshotSource source = state.put("tasks", "t1", "v" + index).append(1, new byte[300]).freeze();
    SnapshotManifest manifest = store.write(source, 1, ++index, Pacer.UNLIMITED);
    state.snapshotTaken();
    state.bodies().durable(source.bodies(), store.newBodies(manifest, source.bodies()));
    store.retain(2);
    return manifest;
  }

  @ParameterizedTest
  @ValueSource(strings = {"delta", "bodies", "snapshot"})
  void shouldRejectASnapshotThatDoesNotReadBack(String file) throws Exception {
    SnapshotManifest intact = snapshot();
    corruptedPrefix = file;

    assertThatThrownBy(this::snapshot).isInstanceOf(DamagedFileException.class);
    assertThat(store.newest()).contains(intact);

    corruptedPrefix = "none";
    store.verify(snapshot());
  }

  @Test
  void shouldRejectAMergedFileThatDoesNotReadBack() throws Exception {
    for (int i = 0; i < 10; i++) {
      snapshot();
    }
    corruptedPrefix = "bodies-merged";

    assertThatThrownBy(() -> store.mergeBodies(state.bodies().freezeRuns(), Pacer.UNLIMITED))
        .isInstanceOf(DamagedFileException.class);
    store.verify(snapshot());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void shouldRewriteRowsInsteadOfReusingACorruptFile(int run) throws Exception {
    snapshot();
    corrupt(directory.resolve(snapshot().getRuns(run).getName()));

    snapshot();

    assertThat(Samples.load(Samples.open(directory)).content()).isEqualTo(state.content());
  }

  @Test
  void shouldKeepTheOlderSnapshotWhenNewBodiesBecomeCorrupt() throws Exception {
    SnapshotManifest intact = snapshot();
    Path bodies = directory.resolve(snapshot().getBodyRuns(1).getName());
    SnapshotSource next = state.freeze();
    corrupt(bodies);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> store.write(next, 1, 3, Pacer.UNLIMITED))
          .hasMessageContaining("restart this node");
    }

    assertThat(Samples.load(Samples.open(directory)).manifest()).isEqualTo(intact);
  }

  private static void corrupt(Path path) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(20);
      file.writeInt(0xdeadbeef);
    }
  }

  private final class CorruptingDisk extends Disk {
    @Override
    public Output create(Path file) throws IOException {
      Output output = super.create(file);
      return new Output() {
        @Override
        public void write(ByteBuffer from, long at) throws IOException {
          output.write(from, at);
        }

        @Override
        public void read(ByteBuffer to, long at) throws IOException {
          output.read(to, at);
        }

        @Override
        public void sync() throws IOException {
          output.sync();
        }

        @Override
        public void close() throws IOException {
          output.close();
          if (file.getFileName().toString().startsWith(corruptedPrefix)) {
            corrupt(file);
          }
        }
      };
    }
  }
}
