package io.caxton.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * All a node keeps on disk, held by one process at a time. The identity lies outside the log's
 * directory: whoever loses the log still knows that there was one.
 */
public final class DataDirectory implements AutoCloseable {
  private final Path directory;
  private final DirectoryLock lock;
  private final IdentityFile identityFile;
  private volatile Optional<Identity> identity;

  private DataDirectory(
      Path directory, DirectoryLock lock, IdentityFile file, Optional<Identity> identity) {
    this.directory = directory;
    this.lock = lock;
    this.identityFile = file;
    this.identity = identity;
  }

  /** Creates the directory if need be, and locks it for this process. */
  public static DataDirectory open(Path directory) throws IOException {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new DataDirectoryException(
          "the data directory " + directory + " cannot be created: " + e, e);
    }
    DirectoryLock lock = DirectoryLock.acquire(directory);
    try {
      IdentityFile file = new IdentityFile(directory.resolve("identity"));
      return new DataDirectory(directory, lock, file, file.read());
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Of a directory that is only looked at: neither made nor locked. */
  public static Optional<Identity> identityOf(Path directory) throws IOException {
    return new IdentityFile(directory.resolve("identity")).read();
  }

  /** Empty until the node has prepared its first start. Any thread. */
  public Optional<Identity> identity() {
    return identity;
  }

  /** Where the log goes, and nothing else. */
  public Path raft() {
    return directory.resolve("raft");
  }

  /** Where snapshots go. */
  public Path snapshots() {
    return directory.resolve("snapshots");
  }

  /** Parity files and the progress of the scrub, all of which the node can create again. */
  public Path scrub() {
    return directory.resolve("scrub");
  }

  /** Called when the log's files exist, before this node votes or acknowledges anything. */
  public void started() throws IOException {
    Identity now =
        identity.orElseThrow(
            () -> new IllegalStateException("the data directory has no identity file yet"));
    if (now.phase() != Identity.Phase.STARTED) {
      write(now.at(Identity.Phase.STARTED));
    }
    new SeedMark(snapshots()).forget();
  }

  /**
   * The cluster has reached this feature level: builds that do not know it refuse the directory
   * from now on, before they touch anything.
   */
  public void reached(int featureLevel) throws IOException {
    Identity now =
        identity.orElseThrow(
            () -> new IllegalStateException("the data directory has no identity file yet"));
    if (now.featureLevel() < featureLevel) {
      write(now.atLevel(featureLevel));
    }
  }

  synchronized void write(Identity next) throws IOException {
    try {
      identityFile.write(next);
    } catch (IOException e) {
      throw new DataDirectoryException(
          "the data directory " + directory + " cannot be written: " + e.getMessage(), e);
    }
    identity = Optional.of(next);
  }

  /**
   * Makes the node the founder of another cluster.
   *
   * @param replacing false if the old cluster lives on
   * @param move does so with the log, for the cluster's key. It may fail, or the process may die in
   *     it: then no server starts here before this was called again
   */
  public void refound(boolean replacing, LogMove move) throws IOException {
    Identity next =
        identity
            .orElseThrow(
                () -> new IllegalStateException("the data directory has no identity file yet"))
            .founding(replacing);
    identityFile.setAside();
    move.run(next.clusterKey());
    write(next);
    identityFile.forgetSetAside();
  }

  /** Moves the log's files. */
  @FunctionalInterface
  public interface LogMove {
    void run(String clusterKey) throws IOException;
  }

  /** Also if it was set aside by a {@link #refound} that was broken off. */
  public Optional<Identity> movingIdentity() throws IOException {
    if (identity.isEmpty()) {
      identity = identityFile.readSetAside();
    }
    return identity;
  }

  /** Does anything of a node lie here, identity or not? */
  boolean holdsData() throws IOException {
    return holdsFiles(raft()) || holdsFiles(snapshots());
  }

  boolean holdsLog() throws IOException {
    return holdsFiles(raft());
  }

  private static boolean holdsFiles(Path tree) throws IOException {
    // Files.isDirectory is also false on a failing disk, which must not pass for an empty one.
    if (Files.notExists(tree)
        || !Files.readAttributes(tree, BasicFileAttributes.class).isDirectory()) {
      return false;
    }
    try (var files = Files.walk(tree)) {
      return files.anyMatch(Files::isRegularFile);
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
