package io.caxton.state.snapshot;

import io.caxton.state.snapshot.run.Damage;
import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.state.snapshot.run.RunRepair;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The steps of a scrub. None of them keeps a file from being deleted. Any thread. */
public final class SnapshotScrub {
  /** A whole number of parity groups in every kind of file. */
  public static final long STEP_BYTES = 16 << 20;

  private final SnapshotFiles files;
  private final RunRepair repair;
  private final Object publishing;

  SnapshotScrub(SnapshotFiles files, RunRepair repair, Object publishing) {
    this.files = files;
    this.repair = repair;
    this.publishing = publishing;
  }

  /** The data files of all snapshots, sorted by name. */
  public List<SnapshotRun> runs() {
    return files.catalogue().allRuns();
  }

  /**
   * Checks and repairs one step of a file. Returns its bytes, or 0 if the file is no longer used.
   */
  public long check(SnapshotRun run, long from) throws IOException {
    if (!files.catalogue().names(run.getName())) {
      return 0;
    }
    try {
      repair.check(files.of(run), run, from, from + STEP_BYTES);
    } catch (DamagedFileException | NoSuchFileException recorded) {
      // corrupt() reports it.
    }
    return Math.min(STEP_BYTES, run.getLengthBytes() - from);
  }

  /** Checks these files in full, so that {@link #corrupt} is up to date for them. */
  public void recheck(Collection<String> names) throws IOException {
    for (SnapshotRun run : runs()) {
      try {
        if (names.contains(run.getName())) {
          files.verify(run);
        }
      } catch (DamagedFileException recorded) {
        // corrupt() reports it.
      }
    }
  }

  /** Rewrites corrupt manifests from memory. */
  public void checkManifests() throws IOException {
    for (SnapshotManifest manifest : files.catalogue().newestFirst()) {
      try {
        ManifestFile.read(files.of(manifest));
      } catch (IOException e) {
        rewrite(manifest);
      }
    }
  }

  private void rewrite(SnapshotManifest manifest) throws IOException {
    synchronized (publishing) {
      Optional<Pin> pin = files.catalogue().pin(manifest);
      if (pin.isPresent()) {
        try (Pin kept = pin.get()) {
          files.publish(manifest);
          repair.repaired(new Damage(files.of(manifest), "the manifest was unreadable"));
        }
      }
    }
  }

  /** The files of the retained snapshots that could not be repaired in place, by name. */
  public Map<String, Damage> corrupt() {
    Map<String, Damage> corrupt = new TreeMap<>();
    runs()
        .forEach(
            run ->
                repair
                    .unrepaired(files.of(run))
                    .ifPresent(damage -> corrupt.put(run.getName(), damage)));
    return corrupt;
  }

  public boolean isNewestCorrupt() {
    return files.catalogue().newest().stream()
        .flatMap(Catalogue::runs)
        .map(files::of)
        .anyMatch(files.open()::isCorrupt);
  }

  /** The pages, footers and manifests that were repaired since the store was opened. */
  public long repairs() {
    return repair.repairs();
  }
}
