package io.caxton.server.backup;

import io.caxton.server.storage.SeedMark;
import io.caxton.state.Generations;
import io.caxton.state.StateLoader;
import io.caxton.state.StateMachine;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.Whole;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Makes the snapshot of a backup the one that all nodes of a new cluster start from. */
public final class Seed {
  /** No leader of the new cluster has a lower one. */
  private static final long TERM = 1;

  /** Clocks of two machines may differ by so much. */
  private static final long CLOCK_MILLIS_MAX = 60_000;

  private Seed() {}

  /**
   * @param folder has the files of the backup, and afterwards those of the seed
   * @param digest that the state had while it lived
   * @return the position at which the new cluster begins
   */
  public static long make(Path folder, long digest, long nowWallMillis, RestoreTerms terms)
      throws IOException, InterruptedException {
    SnapshotStore store = SnapshotStore.open(folder);
    Whole<SnapshotManifest> whole = store.newestWhole();
    SnapshotManifest manifest =
        whole
            .newest()
            .orElseThrow(() -> new IOException("the backup is corrupt: " + whole.damaged()));
    int level = manifest.getHeader().getFeatureLevel();
    if (level > FeatureLevel.NEWEST) {
      throw new IOException(
          ("the backup needs feature level %d, but this build supports only up to %d: "
                  + "use a newer Caxton")
              .formatted(level, FeatureLevel.NEWEST));
    }
    StateLoader loader = new StateLoader(Limits.BUILT_IN);
    store.load(manifest, loader);
    StateMachine machine = loader.machine();
    if (machine.freeze().digest() != digest) {
      throw new IOException(
          "the backup's files are intact, but the state in them does not match the "
              + "backup's digest: restore another backup");
    }
    if (nowWallMillis < machine.wallMillis() - CLOCK_MILLIS_MAX) {
      throw new IOException(
          ("this machine's clock shows %s, which is before the backup was taken (%s). "
                  + "Correct the clock first, because new fencing tokens are derived from it")
              .formatted(
                  Instant.ofEpochMilli(nowWallMillis), Instant.ofEpochMilli(machine.wallMillis())));
    }
    Generations.begin(machine, nowWallMillis, terms);
    store.write(
        machine.freezeForSnapshot().source(), TERM, manifest.getIndex() + 1, Pacer.UNLIMITED);
    store.retain(1);
    new SeedMark(folder).write();
    return machine.position();
  }
}
