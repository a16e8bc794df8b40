package io.caxton.state.snapshot;

import io.caxton.state.snapshot.run.DamagedFileException;
import io.caxton.state.snapshot.run.EntryBytes;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Loads and verifies the snapshots of a {@link SnapshotStore}, and falls back from corrupt ones.
 */
final class SnapshotReader {
  private final SnapshotFiles files;
  private final Catalogue catalogue;

  /** A load falls back to an older snapshot, so corruption that it meets is not reported. */
  private final Set<Thread> loading = ConcurrentHashMap.newKeySet();

  SnapshotReader(SnapshotFiles files) {
    this.files = files;
    this.catalogue = files.catalogue();
  }

  void onDamagedRows(Consumer<IOException> listener) {
    files
        .pages()
        .onDamage(
            cause -> {
              if (!loading.contains(Thread.currentThread())) {
                listener.accept(cause);
              }
            });
  }

  void load(SnapshotManifest manifest, SnapshotSink sink) throws IOException {
    loading.add(Thread.currentThread());
    try {
      SnapshotLoader.load(files, manifest, sink);
    } finally {
      loading.remove(Thread.currentThread());
    }
  }

  void verify(SnapshotManifest manifest) throws IOException {
    load(manifest, new Discard());
    verifyUnloaded(manifest);
  }

  private void verifyUnloaded(SnapshotManifest manifest) throws IOException {
    for (SnapshotRun run : MissingRuns.unloaded(manifest)) {
      files.open().verify(files.of(run), run);
    }
  }

  void check(BiConsumer<Path, Optional<String>> told) throws IOException {
    Set<String> seen = new HashSet<>();
    for (SnapshotManifest manifest : catalogue.newestFirst()) {
      Optional<Pin> pin = catalogue.pin(manifest);
      if (pin.isEmpty()) {
        continue;
      }
      try (Pin kept = pin.get()) {
        for (SnapshotRun run : Catalogue.runs(manifest).toList()) {
          if (seen.add(run.getName())) {
            check(run, told);
          }
        }
      }
    }
    catalogue
        .damagedAfter(Optional.empty())
        .forEach(damage -> told.accept(files.directory(), Optional.of(damage.toString())));
  }

  private void check(SnapshotRun run, BiConsumer<Path, Optional<String>> told) throws IOException {
    try {
      files.open().verify(files.of(run), run);
      told.accept(files.of(run), Optional.empty());
    } catch (NoSuchFileException | DamagedFileException e) {
      told.accept(files.of(run), Optional.of(e.toString()));
    }
  }

  Whole<SnapshotManifest> newestWhole() throws IOException {
    for (SnapshotManifest manifest : catalogue.newestFirst()) {
      try {
        verify(manifest);
        return new Whole<>(Optional.of(manifest), catalogue.damagedAfter(Optional.of(manifest)));
      } catch (DamagedFileException e) {
        catalogue.damaged(ManifestFile.name(manifest), e.damage());
      }
    }
    return new Whole<>(Optional.empty(), catalogue.damagedAfter(Optional.empty()));
  }

  <S extends SnapshotSink> Whole<S> loadNewestWhole(Supplier<S> sinks) throws IOException {
    for (SnapshotManifest manifest : catalogue.newestFirst()) {
      try {
        S sink = loadRepaired(manifest, sinks);
        return new Whole<>(Optional.of(sink), catalogue.damagedAfter(Optional.of(manifest)));
      } catch (DamagedFileException e) {
        catalogue.damaged(ManifestFile.name(manifest), e.damage());
      }
    }
    return new Whole<>(Optional.empty(), catalogue.damagedAfter(Optional.empty()));
  }

  private <S extends SnapshotSink> S loadRepaired(SnapshotManifest manifest, Supplier<S> sinks)
      throws IOException {
    Set<Path> repaired = new HashSet<>();
    while (true) {
      S sink = sinks.get();
      try {
        load(manifest, sink);
        return sink;
      } catch (DamagedFileException e) {
        if (!repaired.add(e.damage().file()) || !files.repair(manifest, e.damage().file())) {
          throw e;
        }
      }
    }
  }

  private static final class Discard implements SnapshotSink {
    @Override
    public void begin(SnapshotManifest begun) {}

    @Override
    public void put(String table, byte[] key, byte[] value) {}

    @Override
    public void put(String table, EntryBytes entry) {}

    @Override
    public void finish() {}
  }
}
