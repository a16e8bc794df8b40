package io.caxton.server.rescue;

import io.caxton.server.consensus.LogPosition;
import io.caxton.server.ratis.StoppedLog;
import io.caxton.server.ratis.StoredRecords;
import io.caxton.server.storage.DataDirectory;
import io.caxton.server.storage.Identity;
import io.caxton.state.snapshot.ManifestFile;
import io.caxton.state.snapshot.run.DamagedFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the directory of a stopped node holds.
 *
 * @param snapshotIndex of the newest snapshot that is whole; -1 without one
 * @param usable whether that snapshot and the log make up the state at {@code last}
 */
public record Inspection(
    Path directory,
    Identity identity,
    StoredRecords records,
    LogPosition last,
    long snapshotIndex,
    List<String> damages,
    boolean usable) {

  /** Reads it all, and writes nothing. */
  public static Inspection of(Path directory) throws IOException {
    Optional<Identity> identity = DataDirectory.identityOf(directory);
    Optional<StoppedLog> log = StoppedLog.in(directory.resolve("raft"));
    if (identity.isEmpty() || log.isEmpty()) {
      throw new IOException("not a node's data directory: it must contain 'identity' and 'raft'");
    }
    StoredRecords records = log.get().records();
    List<String> damages = new ArrayList<>(records.damages());
    boolean usable = damages.isEmpty();
    LogPosition last = log.get().end().last();
    long snapshotIndex = newestWhole(directory.resolve("snapshots"), damages);
    if (records.firstIndex().orElse(last.index() + 1) > snapshotIndex + 1) {
      damages.add("no intact snapshot covers the entries before the start of the log");
      usable = false;
    }
    return new Inspection(
        directory, identity.get(), records, last, snapshotIndex, List.copyOf(damages), usable);
  }

  private static long newestWhole(Path snapshots, List<String> damages) throws IOException {
    if (!Files.isDirectory(snapshots)) {
      return -1;
    }
    try (Stream<Path> files = Files.list(snapshots)) {
      for (Path manifest :
          files
              .filter(file -> file.toString().endsWith(".manifest"))
              .sorted()
              .toList()
              .reversed()) {
        try {
          return ManifestFile.readWhole(manifest).getIndex();
        } catch (DamagedFileException e) {
          damages.add(e.getMessage());
        } catch (NoSuchFileException e) {
          damages.add(e.getFile() + " is missing");
        }
      }
    }
    return -1;
  }

  /** The one that Raft would elect; empty if none is usable, or they are of several clusters. */
  public static Optional<Inspection> best(List<Inspection> all) {
    if (all.stream().map(one -> one.identity.clusterKey()).distinct().count() > 1) {
      return Optional.empty();
    }
    return all.stream()
        .filter(Inspection::usable)
        .max(
            Comparator.comparingLong((Inspection one) -> one.last.term())
                .thenComparingLong(one -> one.last.index())
                .thenComparing(one -> one.damages.isEmpty()));
  }
}
