package io.caxton.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.storage.FreeSpace;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.Pin;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.NewTask;
import io.caxton.v1.NoOp;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Task;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactorTest {
  private static final int FILES = 8;

  @TempDir Path directory;

  private final Deque<Runnable> background = new ArrayDeque<>();
  private Runnable whileWriting = () -> {};
  private SnapshotStore store;
  private FreeSpace disk;
  private Engine engine;
  private long index;

  @BeforeEach
  void flushSeveralFiles() throws IOException {
    ReentrantLock lock = new ReentrantLock();
    store = SnapshotStore.open(directory);
    disk = new FreeSpace(directory, 0);
    Compactor compactor =
        new Compactor(store, background::add, bytes -> whileWriting.run(), disk, lock);
    Snapshots snapshots =
        new Snapshots(
            store,
            Limits.BUILT_IN,
            Runnable::run,
            compactor,
            bytes -> {},
            1L << 50,
            new BodyMemory(1L << 50),
            () -> {},
            lock);
    engine = new Engine(Limits.BUILT_IN, snapshots, Runnable::run, lock);
    store.onDamagedRows(cause -> engine.doubt());
    apply(
        Command.newBuilder()
            .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevel.TABLES)));
    for (int i = 0; i < FILES; i++) {
      NewTask.Builder task =
          NewTask.newBuilder().setId("t" + i).setPayload(ByteString.copyFrom(new byte[100_000]));
      apply(
          Command.newBuilder()
              .setSubmitTasks(SubmitTasksRequest.newBuilder().setFleet("f").addTasks(task)));
      engine.beginSnapshot();
    }
  }

  @Test
  void shouldCloseReplacedFilesOnlyAfterLongReads() throws IOException {
    State old = engine.views().newest();
    assertThat(compactAndListFiles()).hasSize(1);

    try (Pin open = engine.keepFilesOpen()) {
      store.openFiles().closeDeleted(0, Duration.ZERO);
      assertThat(task(old, "t1")).isNotNull();
    }
    store.openFiles().closeDeleted(0, Duration.ZERO);

    assertThatThrownBy(() -> task(old, "t2")).isInstanceOf(UncheckedIOException.class);
    assertThat(engine.inDoubt()).isFalse();
    assertThat(task(engine.views().newest(), "t2")).isNotNull();
  }

  @Test
  void shouldWaitForDiskSpace() throws IOException {
    disk.reserve(Long.MAX_VALUE / 2, 0);
    assertThat(compactAndListFiles()).hasSize(FILES);

    disk.reserve(0, 0);
    assertThat(compactAndListFiles()).hasSize(1);
  }

  @Test
  void shouldDiscardItsFileWhenTheStateIsReplacedMeanwhile() throws IOException {
    whileWriting =
        () -> {
          engine.doubt();
          assertThat(engine.replace()).isTrue();
          disk.reserve(Long.MAX_VALUE / 2, 0);
        };

    assertThat(compactAndListFiles()).hasSize(FILES);
  }

  @Test
  void shouldReportACorruptInputAndLeaveNoFileBehind() throws IOException {
    corrupt(files().getFirst(), 50_000);

    background.remove().run();

    assertThat(engine.inDoubt()).isTrue();
    assertThat(files()).hasSize(FILES);
  }

  @Test
  void shouldFallBackWithoutDoubtWhenALoadMeetsACorruptPage() throws IOException {
    Path newest = files().getLast();
    corrupt(newest, Files.size(newest) - 4_000);

    engine.restore();

    assertThat(store.damaged()).hasSize(1);
    assertThat(engine.inDoubt()).isFalse();
  }

  private static Task task(State state, String id) {
    return state.fleet("f").table(FleetTable.TASKS).get(id);
  }

  private static void corrupt(Path path, long at) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(at);
      file.writeBytes("corrupt");
    }
  }

  private List<Path> compactAndListFiles() throws IOException {
    background.remove().run();
    for (int i = 0; i < 2; i++) {
      apply(Command.newBuilder().setNoOp(NoOp.getDefaultInstance()));
      engine.beginSnapshot();
    }
    return files();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("packs"))
          .sorted()
          .toList();
    }
  }

  private void apply(Command.Builder command) {
    engine.apply(
        new LogPosition(1, ++index),
        Record.newBuilder().setVersion(1).addCommands(command).build(),
        Optional.empty());
  }
}
