package io.caxton.client.cluster;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * A cluster of one server that ends with this process, and whose data stays. One process at a time
 * holds its folder.
 */
public final class ForegroundNode {
  /** The server's own default for clients; Raft's is 100 above it, that of metrics 200. */
  public static final int PORT = 7001;

  private static final int PORTS_TRIED = 99;
  private static final Duration LEFT_BEHIND_ENDS = Duration.ofSeconds(10);
  private static final Duration STOPS = Duration.ofSeconds(30);

  private static final List<String> TEST_OPTIONS =
      List.of("--test-mode", "--disk-free-bytes-min=0", "--records-in-flight-max=64");

  private final LocalCluster cluster;

  /** The system takes it back when this process ends, however it does. */
  @SuppressWarnings("UnusedVariable")
  private final FileChannel lock;

  private ForegroundNode(LocalCluster cluster, FileChannel lock) {
    this.cluster = cluster;
    this.lock = lock;
  }

  /**
   * Takes the folder's server, or describes a new one; nothing is started yet.
   *
   * @param port for clients, from now on; empty: that of before, for a new one the default or the
   *     next free one
   */
  public static ForegroundNode take(Path dir, OptionalInt port) throws IOException {
    Files.createDirectories(dir);
    FileChannel lock =
        FileChannel.open(
            dir.resolve("dev.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw runs(LocalCluster.open(dir), dir);
    }
    Optional<LocalCluster> existing = LocalCluster.open(dir, true);
    LocalCluster cluster = existing.isPresent() ? existing.get() : create(dir, port);
    ForegroundNode node = new ForegroundNode(cluster, lock);
    node.checkAlone();
    node.checkPorts(port);
    return node;
  }

  /**
   * Describes a server in test mode, in a new folder that the caller deletes.
   *
   * @param port as for {@link #take}; 0 means any free ports
   */
  public static ForegroundNode forTest(Path parent, OptionalInt port) throws IOException {
    Path dir = TemporaryCluster.newFolder(Files.createDirectories(parent), "dev", false);
    try {
      boolean anyPort = port.equals(OptionalInt.of(0));
      if (anyPort) {
        LocalCluster.create(dir, 1, OptionalInt.empty(), true, List.of());
      }
      ForegroundNode node = take(dir, anyPort ? OptionalInt.empty() : port);
      node.cluster.setValidOptions(TEST_OPTIONS);
      return node;
    } catch (IOException | RuntimeException e) {
      Folders.delete(dir);
      throw e;
    }
  }

  private static LocalCluster create(Path dir, OptionalInt port) throws IOException {
    OptionalInt base = OptionalInt.of(port.orElseGet(ForegroundNode::freePort));
    return LocalCluster.create(dir, 1, base, true, List.of());
  }

  private static int freePort() {
    return IntStream.range(PORT, PORT + PORTS_TRIED)
        .filter(port -> NodePlace.counted("n1", 1, port).takenPorts().isEmpty())
        .findFirst()
        .orElse(PORT);
  }

  private static CommandFailure runs(Optional<LocalCluster> cluster, Path dir) {
    return new CommandFailure(
        ExitCode.UNAVAILABLE,
        "the server in "
            + dir
            + " is already running"
            + cluster.map(c -> " at " + String.join(",", c.addresses())).orElse(""),
        "Use that server, or start another in a different folder with --dir.");
  }

  private void checkAlone() throws IOException {
    if (cluster.nodes().size() != 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          cluster.dir() + " has a cluster of " + cluster.nodes().size() + " servers",
          "Start that cluster with 'caxton cluster start', or give 'caxton dev' another folder with"
              + " --dir.");
    }
    // That of a process that was killed notices it, and ends by itself.
    Optional<ProcessMark> running = node().process();
    if (running.isPresent() && !running.get().awaitEnd(LEFT_BEHIND_ENDS)) {
      throw runs(Optional.of(cluster), cluster.dir());
    }
  }

  private void checkPorts(OptionalInt wanted) throws IOException {
    cluster.change(wanted, cluster.options());
    List<Integer> taken = node().place().takenPorts();
    if (!taken.isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          "another program is listening on port " + taken.getFirst() + " of this machine",
          "Stop that program, or choose another port with --port PORT.");
    }
  }

  public LocalNode node() {
    return cluster.nodes().getFirst();
  }

  public LocalCluster cluster() {
    return cluster;
  }

  /** Starts the server and does not wait for it to serve. */
  public void start() throws IOException {
    cluster.startAll();
  }

  /** Returns when the server has ended. */
  public void awaitEnd() throws IOException {
    node()
        .process()
        .flatMap(mark -> ProcessHandle.of(mark.pid()))
        .ifPresent(s -> s.onExit().join());
  }

  /** In order, and by force if that takes too long; true if it ran. */
  public boolean stop() throws IOException {
    boolean ran = node().process().isPresent();
    if (!node().stop(STOPS)) {
      node().kill();
    }
    return ran;
  }
}
