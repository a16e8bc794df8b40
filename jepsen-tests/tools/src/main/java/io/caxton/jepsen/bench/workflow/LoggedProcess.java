package io.caxton.jepsen.bench.workflow;

import io.caxton.client.cluster.TemporaryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A child process whose log explains a failed start. */
record LoggedProcess(String name, Process process, Path log) {
  private static final Duration START = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 100;

  interface Probe {
    boolean ready() throws IOException;
  }

  static LoggedProcess start(TemporaryCluster place, String name, ProcessBuilder builder)
      throws IOException {
    Path log = place.dir().resolve(name + ".log");
    return new LoggedProcess(
        name,
        place.children().start(builder.redirectErrorStream(true).redirectOutput(log.toFile())),
        log);
  }

  /**
   * The environment is empty, so that no variable can point the program to a proxy, a collector or
   * a real deployment.
   */
  static ProcessBuilder isolated(TemporaryCluster place, List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(place.dir().toFile());
    builder.environment().clear();
    builder.environment().putAll(Map.of("DO_NOT_TRACK", "1", "AWS_EC2_METADATA_DISABLED", "true"));
    return builder;
  }

  long pid() {
    return process.pid();
  }

  void awaitOutput(String text) throws IOException, InterruptedException {
    await(() -> Files.readString(log).contains(text));
  }

  void await(Probe probe) throws IOException, InterruptedException {
    long until = System.nanoTime() + START.toNanos();
    String cause = "";
    do {
      try {
        if (probe.ready()) {
          return;
        }
      } catch (IOException notYet) {
        cause = " (" + notYet.getMessage() + ")";
      }
    } while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) && System.nanoTime() - until < 0);
    throw failure("did not become ready" + cause);
  }

  IOException failure(String problem) throws IOException {
    return new IOException(name + " " + problem + ":\n" + Files.readString(log));
  }
}
