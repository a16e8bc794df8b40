package io.caxton.jepsen.soak;

import io.caxton.client.cli.Main;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.ServerCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes, verifies and prunes backups with the CLI. */
record BackupLoad(Path folder, List<String> addresses, SoakReport report) {
  private static final int TRIES_MAX = 10;

  void takeOne() throws InterruptedException {
    for (int tries = 1; ; tries++) {
      Optional<String> error =
          caxton(
              "backup",
              "create",
              folder.toString(),
              "--timeout=2m",
              "--addresses=" + String.join(",", addresses));
      if (error.isEmpty()) {
        break;
      }
      if (tries == TRIES_MAX) {
        throw new Violation(tries + " backups in a row failed: " + error.get());
      }
      // Its node may have been killed.
      report.progress("repeating a backup: " + error.get());
      Thread.sleep(10_000);
    }
    Optional<String> error =
        caxton("backup", "verify", folder.toString())
            .or(() -> caxton("backup", "prune", folder.toString(), "--keep=1"));
    if (error.isPresent()) {
      throw new Violation("a completed backup is not usable: " + error.get());
    }
  }

  /** Returns the command's output if it failed. */
  private static Optional<String> caxton(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ServerCommand.FLAGS);
    // Only the optimizing compiler uses the processor's instructions for hashing.
    command.add("-XX:TieredStopAtLevel=4");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of(arguments));
    Shell.Result result = Shell.attempt(command.toArray(String[]::new));
    return result.ok() ? Optional.empty() : Optional.of(result.output());
  }
}
