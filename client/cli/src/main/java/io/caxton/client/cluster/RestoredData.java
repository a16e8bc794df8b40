package io.caxton.client.cluster;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.RestoreTerms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * A data directory that a backup is restored into. Until {@link #finish} the files lie aside, and
 * no server starts there; a restore that was broken off may be repeated.
 */
public record RestoredData(Path dataDir) {
  /** Where the files go. */
  public Path aside() {
    return dataDir.resolve("restoring");
  }

  private Path snapshots() {
    return dataDir.resolve("snapshots");
  }

  /** Nothing that a cluster has written is ever overwritten. */
  public void requireFree() throws IOException {
    if (Files.isRegularFile(dataDir)) {
      throw new NotDirectoryException(dataDir.toString());
    }
    boolean foreign = !files(snapshots()).isEmpty() && !Files.exists(snapshots().resolve("seed"));
    if (foreign || NodeData.of(dataDir) == NodeData.MEMBER) {
      throw new CommandFailure(
          ExitCode.USAGE,
          dataDir + " already has the data of a node; nothing was changed",
          "A restore creates a new cluster. Choose another folder, or move the existing data"
              + " away.");
    }
  }

  public void begin() throws IOException {
    requireFree();
    NodeData.forget(dataDir);
    Folders.delete(aside());
    if (Files.exists(snapshots())) {
      Files.move(snapshots(), aside());
    }
    Files.createDirectories(aside());
    discard();
  }

  /** Gives back the room of a restore that failed. */
  public void discard() throws IOException {
    for (Path file : files(aside())) {
      Files.delete(file);
    }
  }

  /** Has the server's program check the state, and begin a new generation; gives its position. */
  public long seed(long digest, RestoreTerms terms) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                JavaProgram.server(
                    List.of(
                        "seed",
                        "--paused=" + terms.getPaused(),
                        "--unknown-effects=" + terms.getUnknownEffects(),
                        aside().toAbsolutePath().toString(),
                        HexFormat.of().toHexDigits(digest))))
            .redirectErrorStream(true)
            .start();
    String said =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    String last = said.substring(said.lastIndexOf('\n') + 1);
    if (process.waitFor() != 0) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the backup was not restored: " + last,
          said.contains("OutOfMemoryError")
              ? "The restore needs as much heap as a server. Set CAXTON_SERVER_HEAP to the heap"
                  + " size of your servers."
              : "");
    }
    return Long.parseLong(last);
  }

  public void copy(RestoredData from) throws IOException {
    for (Path file : files(from.aside())) {
      Folders.sync(Files.copy(file, aside().resolve(file.getFileName())));
    }
  }

  public void finish() throws IOException {
    Folders.sync(aside());
    Files.move(aside(), snapshots(), StandardCopyOption.ATOMIC_MOVE);
    Folders.sync(dataDir);
  }

  private static List<Path> files(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
