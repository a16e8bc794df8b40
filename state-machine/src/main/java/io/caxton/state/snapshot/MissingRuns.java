package io.caxton.state.snapshot;

import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.state.snapshot.run.RunScanner;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds what has to be fetched of another node's snapshot. Reading all that is here already may
 * take longer than that node keeps the snapshot. Any thread.
 */
final class MissingRuns {
  private final SnapshotFiles files;

  /** Read through, and found whole, since the last install. */
  private final Set<SnapshotRun> checked = ConcurrentHashMap.newKeySet();

  MissingRuns(SnapshotFiles files) {
    this.files = files;
  }

  List<SnapshotRun> byEveryByte(SnapshotManifest manifest) throws IOException {
    checked.clear();
    return find(manifest, Set.of());
  }

  /** Packs and bodies of the newest snapshot here are checked whenever they are used. */
  List<SnapshotRun> byWhatIsKnown(SnapshotManifest manifest) throws IOException {
    Set<SnapshotRun> known = new HashSet<>(checked);
    files.catalogue().newest().map(MissingRuns::unloaded).ifPresent(known::addAll);
    return find(manifest, known);
  }

  void accepted(SnapshotRun run) {
    checked.add(run);
  }

  /** If it then fails to load, the next try looks again. */
  void installed() {
    checked.clear();
  }

  private List<SnapshotRun> find(SnapshotManifest manifest, Set<SnapshotRun> known)
      throws IOException {
    List<SnapshotRun> runs = Catalogue.runs(manifest).toList();
    files.await(runs);
    List<SnapshotRun> missing = new ArrayList<>();
    for (SnapshotRun run : runs) {
      try {
        if (known.contains(run)) {
          RunScanner.open(files.of(run), run).close();
        } else {
          files.open().verify(files.of(run), run);
          checked.add(run);
        }
      } catch (NoSuchFileException | DamagedFileException e) {
        missing.add(run);
      }
    }
    return missing;
  }

  /** The runs that a load does not read through. */
  static Set<SnapshotRun> unloaded(SnapshotManifest manifest) {
    Set<SnapshotRun> runs = new LinkedHashSet<>(manifest.getBodyRunsList());
    manifest.getPacksList().forEach(pack -> runs.add(pack.getRun()));
    return runs;
  }
}
