package io.caxton.client.cli.backup;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.backup.store.BackupObjects;
import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.cluster.RestoredData;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.v1.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "restore",
    description =
        "Founds a new cluster from a backup. What was acknowledged after the backup is not in it.",
    footer = {
      "",
      "Every session, epoch, fence and watch of before is refused; agents begin anew by themselves,"
          + " and tasks that ran are granted again.",
      "",
      "Relative task delays do not count the time since the backup. For a wall-clock time, use"
          + " 'caxton task submit --at'."
    })
final class BackupRestore extends StoredBackupsCommand {
  private static final Duration START = Duration.ofMinutes(5);

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "BACKUP",
      description = "Its id or number (default: the newest).")
  private String which;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = ".caxton",
      description =
          "Start it on this machine, in this folder (default: ${DEFAULT-VALUE}). One whose nodes"
              + " have lost their data keeps its addresses.")
  private Path dir;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Its servers (default: ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "As for 'caxton cluster start'.")
  private Integer basePort;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "For several machines: only make this data directory, of which each node gets a copy.")
  private Path dataDir;

  @Option(
      names = "--store",
      paramLabel = "PLACE",
      description =
          "Check the large objects in this folder or bucket (default: the --store that 'backup"
              + " create' was given).")
  private String store;

  @Option(
      names = "--skip-objects",
      description = "Restore without checking the large objects that the backup refers to.")
  private boolean skipObjects;

  @Override
  int run(Backups backups, List<String> ids) throws IOException, InterruptedException {
    check();
    String id = which == null ? ids.getLast() : named(ids, which);
    Backup backup = backups.get(id);
    Map<String, Object> object = describe(id, backup);
    object.put("objects_unchecked", !checkObjects(backup));
    String next;
    if (dataDir == null) {
      LocalCluster cluster = cluster();
      object.put("new_position", Restoring.restore(backups, backup, Restoring.data(cluster)));
      cluster.startAll();
      try (CaxtonClient client = CaxtonClient.builder().addresses(cluster.addresses()).build()) {
        new Readiness(cluster, client).awaitLeader(START);
      }
      object.put("addresses", cluster.addresses());
      next = "The new cluster serves at " + String.join(",", cluster.addresses());
    } else {
      object.put(
          "new_position", Restoring.restore(backups, backup, List.of(new RestoredData(dataDir))));
      next = "Next: give each node a copy of " + dataDir + ", then start all with --bootstrap.";
    }
    print(
        object,
        "Backup %s is restored: at position %d it has the digest that the cluster had, %s.%nWhat was acknowledged after %s is not in it.%n%s"
                .formatted(
                    id,
                    backup.getPosition(),
                    object.get("digest"),
                    Instant.ofEpochMilli(backup.getWallMillis()),
                    next)
            + objects(store).unchecked(backup).map(why -> "\nWarning: " + why + ".").orElse(""));
    return ExitCode.OK;
  }

  /** Returns false if the large objects were not checked. */
  private boolean checkObjects(Backup backup) throws IOException {
    if (skipObjects) {
      return false;
    }
    BackupObjects objects = objects(store);
    objects.requireIntact(backup);
    return objects.unchecked(backup).isEmpty();
  }

  private void check() {
    if (skipObjects && store != null) {
      throw new CommandFailure(
          ExitCode.USAGE, "--skip-objects does not read --store", "Leave out one of them.");
    }
    Range.check("--nodes", nodes, 1, 9);
    if (basePort != null) {
      Range.check("--base-port", basePort, 1, 65_300);
    }
    if (dataDir != null && (typed("--dir") || typed("--nodes") || basePort != null)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--data-dir starts no servers",
          "Leave out --dir, --nodes and --base-port.");
    }
  }

  private boolean typed(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private LocalCluster cluster() throws IOException {
    Optional<LocalCluster> lost = LocalCluster.open(dir);
    if (lost.isPresent()) {
      for (RestoredData data : Restoring.data(lost.get())) {
        data.requireFree();
      }
      lost.get().killAll();
      lost.get().beginAnew();
      if (basePort == null && !typed("--nodes")) {
        return lost.get();
      }
    }
    return LocalCluster.create(
        dir,
        nodes,
        basePort == null ? OptionalInt.empty() : OptionalInt.of(basePort),
        false,
        lost.map(LocalCluster::options).orElse(List.of()));
  }
}
