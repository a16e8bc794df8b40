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
import io.caxton.v1.RestoreTerms;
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
        "Creates a new cluster from a backup. Writes acknowledged after the backup are not"
            + " restored.",
    footer = {
      "",
      "The new cluster rejects the old cluster's sessions, agent epochs, fencing tokens and"
          + " watches. Agents that use the Java client register again automatically, and tasks that"
          + " were running are leased to agents again.",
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
      description = "The id or sequence number of the backup to restore (default: the newest).")
  private String which;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = ".caxton",
      description =
          "Start the restored cluster on this machine, in this folder (default: ${DEFAULT-VALUE})."
              + " If the folder holds a cluster whose data is lost, its addresses are reused.")
  private Path dir;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "The number of nodes in the restored cluster, 1 to 9 (default: ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "The first node's client port. Further nodes use the next ports. A node's Raft port is"
              + " 100 higher and its admin port 200 higher (default: free ports).")
  private Integer basePort;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Write the restored data to this directory and start no nodes. To restore onto several"
              + " machines, give each node a copy of the directory.")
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

  @Option(
      names = "--paused",
      description =
          "Hand out no tasks or messages until 'caxton cluster resume', so that you can first"
              + " cancel or pause runs.")
  private boolean paused;

  @Option(
      names = "--unknown-effects",
      description =
          "Assume that the restored runs may have made further external calls after the backup."
              + " Each such effect then uses its look-up or asks its person before it acts.")
  private boolean unknownEffects;

  @Override
  int run(Backups backups, List<String> ids) throws IOException, InterruptedException {
    check();
    String id = which == null ? ids.getLast() : named(ids, which);
    Backup backup = backups.get(id);
    Map<String, Object> object = describe(id, backup);
    object.put("objects_unchecked", !checkObjects(backup));
    RestoreTerms terms =
        RestoreTerms.newBuilder().setPaused(paused).setUnknownEffects(unknownEffects).build();
    object.put("paused", paused);
    String next;
    if (dataDir == null) {
      LocalCluster cluster = cluster();
      object.put(
          "new_position", Restoring.restore(backups, backup, Restoring.data(cluster), terms));
      cluster.startAll();
      try (CaxtonClient client =
          CaxtonClient.builder().environment(Map.of()).addresses(cluster.addresses()).build()) {
        new Readiness(cluster, client).awaitLeader(START);
      }
      object.put("addresses", cluster.addresses());
      next = "The new cluster serves at " + String.join(",", cluster.addresses());
    } else {
      object.put(
          "new_position",
          Restoring.restore(backups, backup, List.of(new RestoredData(dataDir)), terms));
      next =
          "Next: give each node a copy of " + dataDir + ", then start every node with --bootstrap.";
    }
    print(
        object,
        "Backup %s is restored. Its state at position %d matches the original cluster's digest, %s.%nWrites acknowledged after %s are not included.%n%s"
                .formatted(
                    id,
                    backup.getPosition(),
                    object.get("digest"),
                    Instant.ofEpochMilli(backup.getWallMillis()),
                    next)
            + (paused ? "\nIt is paused. To let runs continue, use 'caxton cluster resume'." : "")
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
          ExitCode.USAGE,
          "--skip-objects and --store cannot be combined",
          "Omit one of the two options.");
    }
    Range.check("--nodes", nodes, 1, 9);
    if (basePort != null) {
      Range.check("--base-port", basePort, 1, 65_300);
    }
    if (dataDir != null && (typed("--dir") || typed("--nodes") || basePort != null)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--data-dir starts no servers, so it cannot be combined with --dir, --nodes or"
              + " --base-port",
          "Omit --dir, --nodes and --base-port.");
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
