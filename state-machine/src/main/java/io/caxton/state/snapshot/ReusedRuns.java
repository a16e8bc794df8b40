package io.caxton.state.snapshot;

import io.caxton.state.body.BodyRun;
import io.caxton.state.snapshot.run.Damage;
import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.v1.SnapshotManifest;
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
final class ReusedRuns {
  /** A start can replay the log from either of the two newest snapshots. */
  private static final int RECOVERABLE = 2;

  /** The average number of bytes of older rows that one snapshot reads again. */
  private static final long REREAD_BYTES = 32 << 20;

  private final SnapshotFiles files;

  // Guarded by the store's lock for publishing.
  private long allowanceBytes;

  ReusedRuns(SnapshotFiles files) {
    this.files = files;
  }

  /**
   * Corruption in the base or a delta. Those rows are still in memory and can be written again. The
   * newest file replaces older data and is always read. A large state is read in full only every
   * few snapshots, so that the cost of a snapshot does not grow with the state.
   */
  Optional<Damage> damageInRows(SnapshotManifest parent) throws IOException {
    List<SnapshotRun> runs = parent.getRunsList();
    allowanceBytes += REREAD_BYTES;
    boolean all = allowanceBytes >= runs.stream().mapToLong(SnapshotRun::getLengthBytes).sum();
    try {
      for (SnapshotRun run : runs) {
        if (all
            || run.equals(runs.getLast())
            || files.open().isCorrupt(files.of(run))
            || files.of(run).toFile().length() != run.getLengthBytes()) {
          files.verify(run);
        }
      }
      if (all) {
        allowanceBytes = 0;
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
                source.bodies().runs().stream().map(BodyRun::run), source.packs().files().stream())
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
      files
          .disk()
          .rename(file, file.resolveSibling(file.getFileName() + SnapshotFiles.CORRUPT_SUFFIX));
      files.disk().syncDirectory(files.directory());
    }
    return new IOException(
        cause.getMessage()
            + "; restart this node to rebuild the file from an older snapshot and the log",
        cause);
  }
}
