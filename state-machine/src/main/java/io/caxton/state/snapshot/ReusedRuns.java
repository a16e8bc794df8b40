package io.caxton.state.snapshot;

import io.caxton.state.body.BodyRun;
import io.caxton.state.snapshot.run.Damage;
import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotPack;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Verifies the files that a new snapshot takes over from earlier ones. Publishing the snapshot
 * allows older snapshots, merged files and the log to be deleted, so this comes first.
 */
record ReusedRuns(SnapshotFiles files) {
  /** A start can replay the log from either of the two newest snapshots. */
  private static final int RECOVERABLE = 2;

  /** Corruption in the base or a delta. Those rows are still in memory and can be written again. */
  Optional<Damage> damageInRows(SnapshotManifest parent) throws IOException {
    try {
      for (SnapshotRun run : parent.getRunsList()) {
        files.verify(run);
      }
      return Optional.empty();
    } catch (DamagedFileException e) {
      return Optional.of(e.damage());
    }
  }

  /**
   * Verifies the packs and bodies whose source is about to be deleted. Files that both recoverable
   * snapshots share replace nothing, and may be too large to read for every snapshot.
   */
  void verifyReplacements(SnapshotSource source) throws IOException {
    List<Set<SnapshotRun>> recent =
        files.catalogue().newestFirst().stream()
            .limit(RECOVERABLE)
            .map(MissingRuns::unloaded)
            .toList();
    List<SnapshotRun> reused =
        Stream.concat(
                source.bodies().runs().stream().map(BodyRun::run),
                source.packs().kept().stream().map(SnapshotPack::getRun))
            .toList();
    files.keepForWriting(reused);
    for (SnapshotRun run : reused) {
      long sharers = recent.stream().filter(runs -> runs.contains(run)).count();
      if (sharers < RECOVERABLE && files.wasWrittenHere(run)) {
        try {
          files.verify(run);
        } catch (DamagedFileException e) {
          throw sharers < recent.size() ? quarantine(files.of(run), e) : e;
        }
      }
    }
  }

  /**
   * A start does not read packs and bodies, but it does fall back if a file is missing. Readers
   * that have the file open are not affected.
   */
  private IOException quarantine(Path file, DamagedFileException cause) throws IOException {
    if (Files.exists(file)) {
      files.disk().rename(file, file.resolveSibling(file.getFileName() + ".corrupt"));
      files.disk().syncDirectory(files.directory());
    }
    return new IOException(
        cause.getMessage()
            + "; restart this node to rebuild the file from an older snapshot and the log",
        cause);
  }
}
