package io.caxton.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.snapshot.SnapshotStore;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LentSnapshotsTest {
  @TempDir Path folder;

  private final Queue<Runnable> later = new ArrayDeque<>();
  private long index;

  @Test
  void shouldKeepASnapshotForAsLongAsFilesAreAskedFor() throws Exception {
    SnapshotStore store = SnapshotStore.open(folder);
    LentSnapshots lent = new LentSnapshots(store, later::add);
    assertThat(lent.lendNewest()).isEmpty();
    replace(store);
    Path manifest = lent.lendNewest().orElseThrow();

    for (int minute = 0; minute < 3; minute++) {
      lent.run("any");
      later.remove().run();
      replace(store);
      assertThat(manifest).exists();
    }

    later.remove().run();
    replace(store);
    assertThat(manifest).doesNotExist();
    assertThat(later).isEmpty();
  }

  @Test
  void shouldKeepTheSnapshotOfARunThatIsAskedFor() throws Exception {
    SnapshotStore store = SnapshotStore.open(folder);
    LentSnapshots lent = new LentSnapshots(store, later::add);
    replace(store);
    Path run = lent.run(store.newest().orElseThrow().getRuns(0).getName()).orElseThrow();
    Path manifest = store.file(store.newest().orElseThrow());

    replace(store);

    assertThat(manifest).exists();
    assertThat(run).exists();
  }

  private void replace(SnapshotStore store) throws Exception {
    SmallSnapshots.write(store, ++index);
    store.retain(1);
  }
}
