package io.caxton.jepsen.demo.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Hears what a process prints, one line at a time, and keeps it in a log. */
public final class SpokenLines {
  /** Of one process: called by a thread of its own. */
  public interface Listener {
    void heard(String line) throws IOException;

    /** There will be no further line. */
    default void ended() {}
  }

  private SpokenLines() {}

  public static void listen(Process process, Path log, Listener listener) {
    // A read of a pipe holds its carrier: enough of them, and no virtual thread has its turn.
    Thread.ofPlatform()
        .daemon()
        .name("output-" + process.pid())
        .start(() -> read(process, log, listener));
  }

  private static void read(Process process, Path log, Listener listener) {
    try (BufferedReader output = process.inputReader()) {
      String line;
      while ((line = output.readLine()) != null) {
        Files.writeString(log, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        listener.heard(line);
      }
    } catch (IOException | UncheckedIOException gone) {
      // Killed in the middle of a line.
    } finally {
      listener.ended();
    }
  }
}
