package io.caxton.state.snapshot;

import io.caxton.state.body.BodyRun;
import io.caxton.state.body.FrozenBodies;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.snapshot.run.Damage;
import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.state.snapshot.run.Disk;
import io.caxton.state.snapshot.run.OpenFiles;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.snapshot.run.RunLayout;
import io.caxton.state.snapshot.run.RunRepair;
import io.caxton.state.snapshot.run.RunScanner;
import io.caxton.state.snapshot.run.SpillFiles;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The snapshots of one node, in a folder of their own. Any thread but the apply thread; writing and
 * installing take turns, nothing else waits for them. One process may have the folder open.
 *
 * <p>A snapshot that a method returned is durable and is never modified. Whatever fails, the older
 * ones stay as they are.
 */
public final class SnapshotStore {
  private final SnapshotFiles files;
  private final Catalogue catalogue;
  private final RunLayout layout;
  private final MissingRuns missing;
  private final ReusedRuns reused;
  private final SnapshotReader reader;
  private final Object publishing = new Object();

  /** The lowest scrubbed position of the snapshots whose fetch may have left files here. */
  private final AtomicLong fetchedScrub = new AtomicLong(Long.MAX_VALUE);

  private SnapshotStore(SnapshotFiles files, RunLayout layout) {
    this.files = files;
    this.catalogue = files.catalogue();
    this.layout = layout;
    this.missing = new MissingRuns(files);
    this.reused = new ReusedRuns(files);
    this.reader = new SnapshotReader(files);
  }

  /**
   * Makes the folder if it is not there, and deletes what a crash left half written.
   *
   * @throws NewerFormatException if a newer version of Caxton wrote here; nothing was touched
   */
  public static SnapshotStore open(Path runsDirectory) throws IOException {
    return open(runsDirectory, new Disk(), RunLayout.STANDARD);
  }

  static SnapshotStore open(Path runsDirectory, Disk disk, RunLayout layout) throws IOException {
    Path directory = runsDirectory.toAbsolutePath();
    Files.createDirectories(directory);
    SnapshotFiles files = new SnapshotFiles(directory, disk);
    files.readManifests();
    disk.syncDirectory(directory.getParent());
    files.deleteTemporaries();
    return new SnapshotStore(files, layout);
  }

  /**
   * Hears, on the reader's thread, that a row of the state cannot be read from its file as it was
   * written. The reader gets an {@link java.io.UncheckedIOException}.
   */
  public void onDamagedRows(Consumer<IOException> listener) {
    reader.onDamagedRows(listener);
  }

  /** Makes every check and read repair what it can. Call this before the store is used. */
  public SnapshotScrub repairWith(RunRepair repair) throws IOException {
    repair.deleteOrphans(files.directory());
    files.open().repairWith(repair);
    return new SnapshotScrub(files, repair, publishing);
  }

  /** Throws if a file that another node asks for is corrupt and cannot be repaired. */
  public void verifyRun(String name) throws IOException {
    for (SnapshotRun run : catalogue.allRuns()) {
      if (run.getName().equals(name)) {
        files.verify(run);
      }
    }
  }

  /** Lets {@link #retain} delete what was fetched for a snapshot that will not be installed. */
  public void abandonFetch() {
    files.await(List.of());
  }

  public OpenFiles openFiles() {
    return files.open();
  }

  public SpillFiles newSpillFiles(LongSupplier heapBytesMax) {
    return new SpillFiles(files.directory().resolve("spill.tmp"), openFiles(), heapBytesMax);
  }

  /**
   * The disk space that further snapshots would release if the state uses only these packs and
   * bodies.
   */
  public long obsoleteBytes(Set<SnapshotRun> inUse) {
    return catalogue.obsoleteBytes(inUse);
  }

  /** The newest manifest that reads well; its runs were not looked at. */
  public Optional<SnapshotManifest> newest() {
    return catalogue.newest();
  }

  /**
   * What is known to be damaged, newest first: found at open, by a load that fell back, or by a
   * write that could not build upon it.
   */
  public List<Damage> damaged() {
    return catalogue.damagedAfter(Optional.empty());
  }

  /** The manifest's own file, to be handed to consensus. */
  public Path file(SnapshotManifest manifest) {
    return files.of(manifest);
  }

  /** A run's file, to be read for another node; empty unless a manifest here names it. */
  public Optional<Path> runFile(String name) {
    return catalogue.names(name) ? Optional.of(files.directory().resolve(name)) : Optional.empty();
  }

  /**
   * Writes a snapshot of the state as of (term, index), of the changed keys only where that pays.
   *
   * @throws IOException the disk is full, read-only or broken; nothing but older snapshots is there
   * @throws InterruptedException the pacer was interrupted; the same
   */
  public SnapshotManifest write(SnapshotSource source, long term, long index, Pacer pacer)
      throws IOException, InterruptedException {
    synchronized (publishing) {
      OptionalLong since = source.changedSince();
      Optional<SnapshotManifest> parent =
          since.isPresent()
              ? catalogue.at(since.getAsLong(), source.header().getGeneration())
              : Optional.empty();
      Optional<Pin> pin = parent.flatMap(catalogue::pin);
      try {
        reused.verifyReplacements(source);
        Optional<Damage> damage =
            parent.isPresent() ? reused.damageInRows(parent.get()) : Optional.empty();
        SnapshotManifest manifest =
            new SnapshotWriter(files, layout, source, pacer)
                .write(term, index, damage.isEmpty() ? parent : Optional.empty());
        files.publish(manifest);
        catalogue.release(source.packs().compacted());
        // Until now, the parent had to keep its packs and bodies from being deleted.
        if (damage.isPresent() && !files.of(parent.get()).equals(files.of(manifest))) {
          catalogue.damaged(ManifestFile.name(parent.get()), damage.get());
        }
        return manifest;
      } finally {
        catalogue.endWriting();
        pin.ifPresent(Pin::close);
      }
    }
  }

  /** The state that merged runs belong to was replaced: no snapshot will name them. */
  public void forgetMerged() {
    catalogue.releaseHeld();
  }

  /**
   * Loads the snapshot, checking every byte before it is used. Bodies are not loaded: a sink gets
   * them to read, and what is read is checked then.
   */
  public void load(SnapshotManifest manifest, SnapshotSink sink) throws IOException {
    reader.load(manifest, sink);
  }

  /** Checks every byte of the snapshot, and that its runs make up what its manifest counts. */
  void verify(SnapshotManifest manifest) throws IOException {
    reader.verify(manifest);
  }

  /**
   * Reads every run that a snapshot here names, once each, and checks each byte; tells of each file
   * what is wrong with it, if anything is. Nothing waits for it.
   */
  public void check(BiConsumer<Path, Optional<String>> told) throws IOException {
    reader.check(told);
  }

  /**
   * The sections that the snapshot of this node made of the parts of its source, in their order.
   */
  public List<PackSection> newSections(SnapshotManifest manifest, FrozenPacks source)
      throws IOException {
    return source.parts().isEmpty()
        ? List.of()
        : files.sections(manifest.getPacks(manifest.getPacksCount() - 1));
  }

  /** The run of bodies that the snapshot of this node added to those of its source, if it did. */
  public Optional<BodyRun> newBodies(SnapshotManifest manifest, FrozenBodies source)
      throws IOException {
    return manifest.getBodyRunsCount() > source.runs().size()
        ? Optional.of(files.bodies(manifest.getBodyRuns(source.runs().size())))
        : Optional.empty();
  }

  /** Writes one file with a section for each part. It may take long, and runs beside snapshots. */
  public List<PackSection> compact(List<PackPart> plan, Pacer pacer)
      throws IOException, InterruptedException {
    try {
      return files.sections(new PackWriter(files, pacer).compact(plan));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Runs of bodies that were made one, and that one, if anything of them is wanted still. */
  public record MergedBodies(List<BodyRun> inputs, Optional<BodyRun> output) {}

  /**
   * Makes runs of bodies one if that pays; may take long, beside everything else. The new run is
   * kept until a snapshot that names it is durable, or {@link #forgetMerged}.
   */
  public Optional<MergedBodies> mergeBodies(FrozenBodies bodies, Pacer pacer)
      throws IOException, InterruptedException {
    return mergeBodies(bodies, Long.MAX_VALUE, pacer);
  }

  /** The same, unless the new run would take more than {@code bytesMax} of the disk. */
  public Optional<MergedBodies> mergeBodies(FrozenBodies bodies, long bytesMax, Pacer pacer)
      throws IOException, InterruptedException {
    try {
      List<BodyRun> due = BodyMergePlan.due(bodies);
      return due.isEmpty() || Math.min(BodyMergePlan.bytes(due), bodies.liveBytes()) > bytesMax
          ? Optional.empty()
          : Optional.of(
              new MergedBodies(
                  due, new BodyRuns(files, layout, pacer).merge(due, bodies.liveness())));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Rewrites all runs of bodies as one, whether or not that pays. A snapshot must name each. */
  public MergedBodies rewriteBodies(FrozenBodies bodies, Pacer pacer)
      throws IOException, InterruptedException {
    return new MergedBodies(
        bodies.runs(), new BodyRuns(files, layout, pacer).merge(bodies.runs(), bodies.liveness()));
  }

  /**
   * The lowest scrubbed position of this many of the newest snapshots; 0 if there are fewer than
   * two.
   */
  public long scrubbedPosition(int newestCount) {
    List<SnapshotManifest> all = catalogue.newestFirst();
    return all.size() < 2
        ? 0
        : all.stream()
            .limit(newestCount)
            .mapToLong(SnapshotManifest::getScrubbedPosition)
            .min()
            .orElse(0);
  }

  /** The lowest scrubbed position of what was fetched since {@link #deleteLeftovers}. */
  public long fetchedScrubPosition() {
    return fetchedScrub.get();
  }

  /**
   * Durably deletes unused, partial and quarantined files, and their parity. No fetch or compaction
   * may be running.
   */
  public void deleteLeftovers(int newestCount) throws IOException {
    synchronized (publishing) {
      abandonFetch();
      files.retain(newestCount);
      files.deleteLeftovers();
      fetchedScrub.set(Long.MAX_VALUE);
    }
  }

  /** The newest snapshot of which every byte is as it was written. */
  public Whole<SnapshotManifest> newestWhole() throws IOException {
    return reader.newestWhole();
  }

  /**
   * Loads the newest snapshot that turns out whole; each try gets a new sink. A file that cannot be
   * opened for another reason than being away is no damage, but an error.
   */
  public <S extends SnapshotSink> Whole<S> loadNewestWhole(Supplier<S> sinks) throws IOException {
    return reader.loadNewestWhole(sinks);
  }

  /**
   * The runs that another node's snapshot names and this node does not have whole. They, and those
   * it has, are safe from {@link #retain} until the install, or until this is asked about another
   * snapshot.
   */
  public List<SnapshotRun> missing(SnapshotManifest manifest) throws IOException {
    fetchedScrub.accumulateAndGet(manifest.getScrubbedPosition(), Math::min);
    return missing.byEveryByte(manifest);
  }

  /** As {@link #missing}, without reading again what is in use or was read for an earlier try. */
  public List<SnapshotRun> missingAsKnown(SnapshotManifest manifest) throws IOException {
    fetchedScrub.accumulateAndGet(manifest.getScrubbedPosition(), Math::min);
    return missing.byWhatIsKnown(manifest);
  }

  /** Where to put what is fetched of a run; what is there already may be continued. */
  public Path temporaryFor(SnapshotRun run) {
    return files.temporary(files.of(run));
  }

  /**
   * Takes a fetched run over, if it is whole, and makes it durable.
   *
   * @throws DamagedFileException it is not what the manifest means; the temporary file is deleted
   */
  public void accept(SnapshotRun run, Path temporary) throws IOException {
    try {
      files.open().verify(temporary, run);
      files.disk().sync(temporary);
    } catch (IOException e) {
      files.disk().discard(temporary, e);
      throw e;
    }
    files.disk().publish(temporary, files.of(run));
    missing.accepted(run);
  }

  /**
   * Makes another node's snapshot one of this node's, durably.
   *
   * @throws DamagedFileException a run that it names is not here
   */
  public void install(SnapshotManifest manifest) throws IOException {
    synchronized (publishing) {
      for (SnapshotRun run : Catalogue.runs(manifest).toList()) {
        try {
          RunScanner.open(files.of(run), run).close();
        } catch (NoSuchFileException e) {
          throw new DamagedFileException(
              files.of(run), "was not fetched with the rest of the snapshot", e);
        }
      }
      files.publish(manifest);
      files.await(List.of());
      missing.installed();
    }
  }

  List<SnapshotManifest> newestFirst() {
    return catalogue.newestFirst();
  }

  /** Keeps the snapshot's files until closed; empty if it is not here any more. */
  Optional<Pin> pin(SnapshotManifest manifest) {
    return catalogue.pin(manifest);
  }

  /**
   * Deletes all snapshots but the newest and those pinned, and every run that none of these names.
   */
  public void retain(int newestCount) throws IOException {
    if (newestCount < 1) {
      throw new IllegalArgumentException("newestCount " + newestCount);
    }
    files.retain(newestCount);
  }
}
