package io.caxton.state.snapshot;

import io.caxton.state.body.BodyReader;
import io.caxton.state.body.BodyRun;
import io.caxton.state.body.BodyStore;
import io.caxton.state.snapshot.run.BodyFile;
import io.caxton.state.snapshot.run.OpenFiles;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A snapshot whose files stay until this is closed, however many newer ones are written. */
public final class HeldSnapshot implements AutoCloseable {
  private final SnapshotManifest manifest;
  private final Path manifestFile;
  private final Pin pin;
  private final OpenFiles open;

  private HeldSnapshot(SnapshotManifest manifest, Path manifestFile, Pin pin, OpenFiles open) {
    this.open = open;
    this.manifest = manifest;
    this.manifestFile = manifestFile;
    this.pin = pin;
  }

  /** The store's newest one, if it is of this position. */
  public static Optional<HeldSnapshot> at(SnapshotStore store, long position) {
    return store
        .newest()
        .filter(newest -> newest.getHeader().getPosition() == position)
        .flatMap(newest -> hold(store, newest));
  }

  /** The oldest one that has this run: it was written for that one. */
  public static Optional<HeldSnapshot> naming(SnapshotStore store, String run) {
    return store.newestFirst().reversed().stream()
        .filter(manifest -> names(manifest, run))
        .findFirst()
        .flatMap(manifest -> hold(store, manifest));
  }

  private static Optional<HeldSnapshot> hold(SnapshotStore store, SnapshotManifest manifest) {
    return store
        .pin(manifest)
        .map(pin -> new HeldSnapshot(manifest, store.file(manifest), pin, store.openFiles()));
  }

  public boolean names(String run) {
    return names(manifest, run);
  }

  private static boolean names(SnapshotManifest manifest, String run) {
    return Catalogue.runs(manifest).anyMatch(one -> one.getName().equals(run));
  }

  public SnapshotManifest manifest() {
    return manifest;
  }

  /** Reads this snapshot's bodies, including those that the live state has trimmed since. */
  public BodyReader bodies() throws IOException {
    List<BodyRun> runs = new ArrayList<>();
    for (SnapshotRun run : manifest.getBodyRunsList()) {
      runs.add(BodyFile.open(manifestFile.resolveSibling(run.getName()), run, open));
    }
    BodyStore bodies = new BodyStore();
    bodies.restoreRuns(runs);
    return bodies;
  }

  /** Its runs, then its manifest. */
  public List<Path> files() {
    return Stream.concat(
            Catalogue.runs(manifest).map(run -> manifestFile.resolveSibling(run.getName())),
            Stream.of(manifestFile))
        .toList();
  }

  /** Throws unless each byte of this one of its files is as it was written. */
  public void verify(Path file) throws IOException {
    Optional<SnapshotRun> run =
        Catalogue.runs(manifest).filter(one -> file.endsWith(one.getName())).findFirst();
    if (run.isPresent()) {
      open.verify(file, run.get());
    } else {
      ManifestFile.read(file);
    }
  }

  @Override
  public void close() {
    pin.close();
  }
}
