package io.caxton.state.snapshot;

import io.caxton.state.pack.PackSection;
import io.caxton.state.snapshot.run.BodyFile;
import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.state.snapshot.run.Disk;
import io.caxton.state.snapshot.run.OpenFiles;
import io.caxton.state.snapshot.run.PageCache;
import io.caxton.state.snapshot.run.PagedFile;
import io.caxton.state.snapshot.run.RunMerge;
import io.caxton.v1.PackedSection;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotPack;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The folder of the snapshots: names in it, and how they become durable and go. */
final class SnapshotFiles {
  static final String RUN_SUFFIX = ".run";
  static final String CORRUPT_SUFFIX = ".corrupt";
  private static final String TEMPORARY_SUFFIX = ".tmp";

  /** Of 8 KiB each; files of releases without secondary indexes have 32 KiB pages. */
  private static final int PAGES_CACHED = 2_048;

  private final Path directory;
  private final Disk disk;
  private final Catalogue catalogue = new Catalogue();
  private final PageCache pages = new PageCache(PAGES_CACHED);
  private final OpenFiles open = new OpenFiles();

  /** The runs that this process wrote: the log or the files that they replace were here too. */
  private final Set<String> writtenHere = ConcurrentHashMap.newKeySet();

  /** Held where a run comes to be needed and where one is deleted because none needs it. */
  private final Object needing = new Object();

  SnapshotFiles(Path directory, Disk disk) {
    this.directory = directory;
    this.disk = disk;
  }

  PageCache pages() {
    return pages;
  }

  OpenFiles open() {
    return open;
  }

  Path directory() {
    return directory;
  }

  Disk disk() {
    return disk;
  }

  Catalogue catalogue() {
    return catalogue;
  }

  Path of(SnapshotManifest manifest) {
    return directory.resolve(ManifestFile.name(manifest));
  }

  Path of(SnapshotRun run) {
    return directory.resolve(run.getName());
  }

  Path temporaryRun(String kind) {
    return directory.resolve(kind + RUN_SUFFIX + TEMPORARY_SUFFIX);
  }

  List<RunMerge.Input> inputs(SnapshotManifest manifest) {
    return inputsOf(manifest.getRunsList());
  }

  List<RunMerge.Input> inputsOf(List<SnapshotRun> runs) {
    return runs.stream().map(r -> new RunMerge.Input(of(r), r)).toList();
  }

  /** A run of bodies, to be read. */
  BodyFile bodies(SnapshotRun run) throws IOException {
    try {
      return BodyFile.open(of(run), run, open);
    } catch (NoSuchFileException e) {
      throw new DamagedFileException(of(run), "is missing", e);
    }
  }

  /** The packed rows of a file, section by section. */
  List<PackSection> sections(SnapshotPack pack) throws IOException {
    Path file = of(pack.getRun());
    try {
      PagedFile paged = PagedFile.open(file, pack.getRun(), pages, open);
      List<PackSection> sections = new ArrayList<>();
      for (PackedSection section : pack.getSectionsList()) {
        sections.add(PackSection.open(paged, section));
      }
      return sections;
    } catch (NoSuchFileException e) {
      throw new DamagedFileException(file, "is missing", e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  Path temporary(Path file) {
    return file.resolveSibling(file.getFileName() + TEMPORARY_SUFFIX);
  }

  /** The caller ends the writing once the run is named by a manifest, or given up. */
  void publish(Path temporary, SnapshotRun run) throws IOException {
    readBack(temporary, run);
    synchronized (needing) {
      catalogue.startWriting(run.getName());
    }
    disk.publish(temporary, of(run));
  }

  /**
   * Of runs that are there: none is deleted until the caller ends the writing.
   *
   * @throws IOException the state they belong to was replaced, and one is not kept any more
   */
  void keepForWriting(List<SnapshotRun> runs) throws IOException {
    synchronized (needing) {
      for (SnapshotRun run : runs) {
        if (!catalogue.needs(run.getName())) {
          throw new IOException(
              of(run)
                  + " is no longer available because this node's state was replaced by another"
                  + " snapshot");
        }
        catalogue.startWriting(run.getName());
      }
    }
  }

  /** Keeps the run until a manifest names it. */
  void publishHeld(Path temporary, SnapshotRun run) throws IOException {
    readBack(temporary, run);
    synchronized (needing) {
      catalogue.hold(run.getName());
    }
    disk.publish(temporary, of(run));
  }

  private void readBack(Path temporary, SnapshotRun run) throws IOException {
    try {
      open.verify(temporary, run);
    } catch (IOException e) {
      disk.discard(temporary, e);
      throw e;
    }
    writtenHere.add(run.getName());
  }

  boolean wasWrittenHere(SnapshotRun run) {
    return writtenHere.contains(run.getName());
  }

  /** Checks every byte of a published run. */
  void verify(SnapshotRun run) throws IOException {
    try {
      open.verify(of(run), run);
    } catch (NoSuchFileException e) {
      throw new DamagedFileException(of(run), "is missing", e);
    }
  }

  /** Whether a file that failed to load is intact after a repair. */
  boolean repair(SnapshotManifest manifest, Path file) throws IOException {
    Optional<SnapshotRun> run =
        Catalogue.runs(manifest).filter(one -> of(one).equals(file)).findFirst();
    try {
      if (run.isPresent()) {
        verify(run.get());
      }
      return run.isPresent();
    } catch (DamagedFileException e) {
      return false;
    }
  }

  /** Keeps these runs until told of others. */
  void await(List<SnapshotRun> runs) {
    synchronized (needing) {
      catalogue.await(runs);
    }
  }

  /** From here on the snapshot exists. */
  void publish(SnapshotManifest manifest) throws IOException {
    Path file = of(manifest);
    Path temporary = temporary(file);
    try {
      ByteBuffer encoded = ManifestFile.encode(manifest);
      try (Disk.Output out = disk.create(temporary)) {
        out.write(encoded, 0);
        out.sync();
      }
      ManifestFile.read(temporary);
      disk.publish(temporary, file);
    } catch (IOException e) {
      disk.discard(temporary, e);
      if (!catalogue.contains(manifest)) {
        disk.discard(file, e);
      }
      throw e;
    }
    catalogue.add(manifest);
  }

  /** What a crash left half written. */
  void deleteTemporaries() throws IOException {
    for (Path file : list(TEMPORARY_SUFFIX)) {
      disk.delete(file);
    }
  }

  /** No file may be in the making. */
  void deleteLeftovers() throws IOException {
    deleteTemporaries();
    for (Path file : list(CORRUPT_SUFFIX)) {
      disk.delete(file);
    }
    open.deleteOrphanedParity(directory);
    disk.syncDirectory(directory);
  }

  void readManifests() throws IOException {
    for (Path file : list(ManifestFile.SUFFIX)) {
      try {
        SnapshotManifest manifest = ManifestFile.read(file);
        if (!of(manifest).equals(file)) {
          throw new DamagedFileException(
              file,
              "has the wrong name: it contains the snapshot manifest "
                  + ManifestFile.name(manifest));
        }
        catalogue.add(manifest);
      } catch (DamagedFileException e) {
        catalogue.damaged(file.getFileName().toString(), e.damage());
      }
    }
  }

  /** Manifests go first, durably: none may ever come back without its runs. */
  synchronized void retain(int newestCount) throws IOException {
    List<String> forgotten = catalogue.forgetAllBut(newestCount);
    for (String name : forgotten) {
      disk.delete(directory.resolve(name));
    }
    disk.syncDirectory(directory);
    for (Path file : list(RUN_SUFFIX)) {
      synchronized (needing) {
        if (!catalogue.needs(file.getFileName().toString())) {
          disk.delete(file);
          open.deleted(file);
          writtenHere.remove(file.getFileName().toString());
        }
      }
    }
  }

  private List<Path> list(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(f -> f.getFileName().toString().endsWith(suffix)).sorted().toList();
    }
  }
}
