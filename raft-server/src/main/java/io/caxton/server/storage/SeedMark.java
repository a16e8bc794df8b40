package io.caxton.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lies beside a restored snapshot until its cluster has started, and becomes that cluster's mark:
 * so the founders can tell that all of them have the same state.
 */
public record SeedMark(Path snapshots) {
  private static final String PREFIX = "restored-";

  private Path file() {
    return snapshots.resolve("seed");
  }

  /** A new one. */
  public void write() throws IOException {
    Files.writeString(
        file(),
        PREFIX + Identity.newMark(),
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.SYNC);
  }

  /** Empty if nothing was restored here. */
  Optional<String> read() throws IOException {
    boolean marked = Files.exists(file());
    if (Files.exists(snapshots.resolveSibling("restoring")) || (marked && !hasManifest())) {
      throw new DataDirectoryException(
          "a restore into "
              + snapshots.getParent()
              + " is not complete: run 'caxton backup restore' again, or empty the directory");
    }
    return marked ? Optional.of(Files.readString(file())) : Optional.empty();
  }

  private boolean hasManifest() throws IOException {
    try (Stream<Path> files = Files.list(snapshots)) {
      return files.anyMatch(file -> file.toString().endsWith(".manifest"));
    }
  }

  void forget() throws IOException {
    Files.deleteIfExists(file());
  }

  /** Founders begin all with nothing, or all with copies of one restore. */
  static void requireSame(String own, PeerIdentity.Answer other) throws IOException {
    if ((own.startsWith(PREFIX) || other.mark().startsWith(PREFIX)) && !own.equals(other.mark())) {
      throw new DataDirectoryException(
          "node "
              + other.nodeId()
              + " and this node do not start from the same restored state: restore the backup"
              + " once, and give each node a copy of that data directory");
    }
  }
}
