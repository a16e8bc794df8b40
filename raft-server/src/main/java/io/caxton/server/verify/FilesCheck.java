package io.caxton.server.verify;

import io.caxton.server.consensus.Consensus;
import io.caxton.state.snapshot.SnapshotScrub;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.v1.VerifyFilesResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads all that this node has on disk, beside its work, repairs what it can and reports the rest.
 */
public final class FilesCheck {
  private final SnapshotStore snapshots;
  private final SnapshotScrub scrub;
  private final Consensus consensus;

  public FilesCheck(SnapshotStore snapshots, SnapshotScrub scrub, Consensus consensus) {
    this.scrub = scrub;
    this.snapshots = snapshots;
    this.consensus = consensus;
  }

  /** Blocks for as long as reading takes. */
  public VerifyFilesResponse run() throws IOException {
    VerifyFilesResponse.Builder found = VerifyFilesResponse.newBuilder();
    long repairs = scrub.repairs();
    scrub.checkManifests();
    snapshots.check((file, damage) -> note(file, damage, found));
    consensus.checkFiles((file, damage) -> note(file, damage, found));
    return found.setRepaired(scrub.repairs() - repairs).build();
  }

  private static void note(Path file, Optional<String> damage, VerifyFilesResponse.Builder found) {
    found.setFiles(found.getFiles() + 1);
    if (Files.isRegularFile(file)) {
      found.setBytes(found.getBytes() + file.toFile().length());
    }
    damage.ifPresent(what -> found.addDamaged(file + ": " + what));
  }
}
