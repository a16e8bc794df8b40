package io.caxton.server.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.snapshot.SnapshotSource;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.SourceTable;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.StateHeader;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeedTest {
  private record Empty(
      StateHeader header,
      OptionalLong digest,
      OptionalLong changedSince,
      List<SourceTable<?>> tables)
      implements SnapshotSource {}

  @Test
  void shouldRefuseTheBackupOfANewerBuild(@TempDir Path folder) throws Exception {
    StateHeader newer =
        StateHeader.newBuilder().setVersion(2).setFeatureLevel(FeatureLevel.NEWEST + 1).build();
    SnapshotSource state = new Empty(newer, OptionalLong.empty(), OptionalLong.empty(), List.of());
    SnapshotStore.open(folder).write(state, 1, 1, Pacer.UNLIMITED);

    assertThatThrownBy(() -> Seed.make(folder, 0, 0, RestoreTerms.getDefaultInstance()))
        .hasMessageContainingAll("the backup needs feature level", "use a newer Caxton");
  }
}
