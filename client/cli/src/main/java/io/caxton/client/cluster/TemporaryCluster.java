package io.caxton.client.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * A cluster in a temporary folder that leaves nothing behind: its servers end with this process,
 * even if that is killed, and the folder goes too unless it is kept (or this process is killed with
 * -9).
 */
public final class TemporaryCluster implements AutoCloseable {
  private static final String PREFIX = "caxton-";

  /** Names the process that will remove the folder. */
  private static final String OWNER = "owner.pid";

  private final Path dir;
  private final boolean keep;
  private final LocalCluster cluster;
  private final Children children = new Children();
  private final Thread hook = new Thread(this::end, "caxton-cleanup");
  private boolean ended;

  public TemporaryCluster(String name, int nodes, boolean keep, List<String> options)
      throws IOException {
    dir = newFolder(Path.of(System.getProperty("java.io.tmpdir")), name, keep);
    this.keep = keep;
    cluster =
        LocalCluster.create(dir.resolve("cluster"), nodes, OptionalInt.empty(), true, options);
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** Unless the folder is kept, a later call removes it if this process is killed. */
  static Path newFolder(Path parent, String name, boolean keep) throws IOException {
    removeOrphans(parent);
    Path dir = Files.createTempDirectory(parent, PREFIX + name + "-");
    if (!keep) {
      ProcessMark.of(ProcessHandle.current().pid()).orElseThrow().write(dir.resolve(OWNER));
    }
    return dir;
  }

  public Path dir() {
    return dir;
  }

  public LocalCluster cluster() {
    return cluster;
  }

  /** Returns a secret that the servers accept as an operator's token. Call it before they start. */
  public String newOperatorToken() throws IOException {
    String secret = UUID.randomUUID().toString();
    List<String> options = new ArrayList<>(cluster.options());
    options.add(
        "--operator-token-file="
            + Files.writeString(Files.createTempFile(dir, "operator", ".token"), secret));
    cluster.setValidOptions(options);
    return secret;
  }

  /** Further processes that end with this cluster. */
  public Children children() {
    return children;
  }

  /** Starts or restarts servers, unless the end has begun. */
  public synchronized void start(ServerStart start) throws IOException {
    if (ended) {
      throw new IOException("cannot start a server while the command is shutting down");
    }
    start.run();
  }

  /** What starts servers. */
  public interface ServerStart {
    void run() throws IOException;
  }

  /** Kills every process and removes the folder; also run when this process is asked to end. */
  private synchronized void end() {
    if (ended) {
      return;
    }
    ended = true;
    children.killAll();
    try {
      cluster.killAll();
      if (!keep) {
        Folders.delete(dir);
      }
    } catch (IOException left) {
      System.err.println("caxton: could not clean up " + dir + ": " + left.getMessage());
    }
  }

  /** Folders whose process died before it could remove them. */
  private static void removeOrphans(Path all) {
    try (DirectoryStream<Path> dirs = Files.newDirectoryStream(all, PREFIX + "*")) {
      for (Path dir : dirs) {
        Path owner = dir.resolve(OWNER);
        if (Files.isRegularFile(owner) && ProcessMark.read(owner).isEmpty()) {
          Folders.delete(dir);
        }
      }
    } catch (IOException | UncheckedIOException | DirectoryIteratorException left) {
      // Another user's, or its servers are about to end: the next one's work.
    }
  }

  @Override
  public void close() {
    end();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook runs, and finds it done.
    }
  }
}
