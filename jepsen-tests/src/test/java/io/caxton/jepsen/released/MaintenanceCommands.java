package io.caxton.jepsen.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs the commands that clean up, inspect and back up what {@link ReleasedOutputTest} created. */
final class MaintenanceCommands {
  private MaintenanceCommands() {}

  static void run(Terminal caxton, Path files) throws IOException {
    caxton.run("task submit hello --queue=bulk");
    for (String change : List.of("priority 3", "retry", "redrive", "cancel", "purge")) {
      caxton.run("task bulk " + change + " --queue=bulk --yes");
    }
    caxton.run("queue delete bulk");
    caxton.run("conversation send talk hello --from=operator --to=clumsy");
    caxton.run("conversation dead");
    caxton.run("conversation redeliver --conversation=talk");
    caxton.run("conversation drop --conversation=talk");
    caxton.run("conversation close talk");
    caxton.run("conversation delete talk");
    caxton.run("agent save-state writer " + files.resolve("state"));

    caxton.run("agent drain worker");
    caxton.run("agent deregister worker");
    caxton.run("agent delete worker");
    for (String command : List.of("digest", "snapshot", "verify", "raise-level", "recoveries")) {
      caxton.run("cluster " + command);
    }
    Path backups = files.resolve("backups");
    caxton.run("backup create " + backups);
    caxton.run(
        "store prune --adopt --yes --store=" + Files.createDirectories(files.resolve("store")));
    Terminal offline = new Terminal();
    offline.run("backup list " + backups);
    offline.run("backup verify " + backups);
    offline.run("backup prune --keep=1 " + backups);
    offline.run("backup restore " + backups + " --data-dir=" + files.resolve("restored"));
    caxton.seen().putAll(offline.seen());
  }
}
