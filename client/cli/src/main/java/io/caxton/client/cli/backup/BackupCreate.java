package io.caxton.client.cli.backup;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClusterNode;
import io.caxton.client.cli.backup.store.BackupObjects;
import io.caxton.client.cli.backup.store.BackupWriter;
import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.LeaderPosition;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.v1.Backup;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExportSnapshotRequest;
import io.caxton.v1.ExportSnapshotResponse;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "create",
    description = {
      "Takes a consistent backup of a running cluster.",
      "The backup covers all fleets (namespaces) and every write acknowledged before the command"
          + " started. Unchanged files of the previous backup are verified and reused. Large"
          + " payloads in an object store are not copied; with --store, the command checks that"
          + " they exist."
    })
final class BackupCreate extends ClientCommand {
  @Mixin private BackupPlace place;

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Repeat the backup at this interval, such as 1h, until Ctrl-C (default: back up once)."
              + " After the first backup, failures are reported and do not stop the command.")
  private Duration every;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "After each backup, verify the newest N backups and, if they are intact, delete the older"
              + " ones (default: keep all).")
  private Integer keep;

  @Option(
      names = "--full",
      description = "Copy every file instead of reusing files of the previous backup.")
  private boolean full;

  @Override
  public int run(CaxtonClient client) throws IOException, InterruptedException {
    if (keep != null) {
      Range.check("--keep", keep, 1, BackupPrune.KEEP_MAX);
    }
    if (every != null) {
      Range.check("--every, in seconds,", every.toSeconds(), 1, Duration.ofDays(365).toSeconds());
    }
    try (Backups backups = place.open()) {
      long began = System.nanoTime();
      Made first = create(client, backups);
      try {
        finish(first, backups);
      } catch (IOException failure) {
        // Later backups get past a corrupt one, so a schedule must keep running.
        if (every == null) {
          throw failure;
        }
        err().println("caxton: " + failure.getMessage());
      }
      while (every != null) {
        TimeUnit.NANOSECONDS.sleep(began + every.toNanos() - System.nanoTime());
        began = System.nanoTime();
        try {
          finish(create(client, backups), backups);
        } catch (IOException | CaxtonException | CommandFailure failure) {
          err().println("caxton: " + failure.getMessage());
        }
      }
    }
    return ExitCode.OK;
  }

  private record Made(Backup backup, List<ClusterNode> nodes, long beganNanos) {}

  private Made create(CaxtonClient client, Backups backups) throws IOException {
    long began = System.nanoTime();
    long acknowledged = join(LeaderPosition.read(client));
    List<ClusterNode> nodes = nodes(client, backups.newest().map(Backup::getNodeId).orElse(""));
    BackupWriter.Written written = fromAny(nodes, acknowledged, backups);
    Duration took = Duration.ofNanos(System.nanoTime() - began);

    Map<String, Object> object = StoredBackupsCommand.describe(written.id(), written.backup());
    object.put("copied_bytes", written.copiedBytes());
    object.put("millis", took.toMillis());
    print(
        () -> object,
        () ->
            "Backup %s contains all writes up to position %d: %s, of which %s were copied from %s in %s."
                .formatted(
                    written.id(),
                    written.backup().getPosition(),
                    Text.bytes(Backups.bytes(written.backup())),
                    Text.bytes(written.copiedBytes()),
                    written.backup().getNodeId(),
                    Text.millis((double) took.toMillis())));
    return new Made(written.backup(), nodes, began);
  }

  /** Only a backup whose large objects exist resets the backup age and replaces older backups. */
  private void finish(Made made, Backups backups) throws IOException {
    List<String> missing =
        new BackupObjects(Optional.empty(), place.endpoint()).missing(made.backup());
    if (!missing.isEmpty()) {
      throw new IOException(
          "the backup refers to large objects that are missing in %s, so no older backup is removed: %s. Check --store, put the objects back, or delete what refers to them."
              .formatted(made.backup().getObjectStore(), BackupObjects.summary(missing)));
    }
    Duration age = Duration.ofNanos(System.nanoTime() - made.beganNanos());
    // The metric of one node is enough.
    made.nodes().forEach(node -> node.noteBackup(age).exceptionally(unheard -> null).join());
    if (keep != null) {
      backups.prune(keep);
    }
  }

  /** The best first: that of the last backup has the same runs, and a leader has most to do. */
  private static List<ClusterNode> nodes(CaxtonClient client, String lastNodeId) {
    Comparator<GetNodeResponse> best =
        Comparator.comparing((GetNodeResponse node) -> !node.getReady())
            .thenComparing(node -> !node.getNodeId().equals(lastNodeId))
            .thenComparing(node -> node.getRole() == NodeRole.NODE_ROLE_LEADER);
    return join(client.cluster().status()).stream()
        .filter(node -> node.view().isPresent())
        .sorted(Comparator.comparing(node -> node.view().orElseThrow(), best))
        .map(node -> client.cluster().node(node.address()))
        .toList();
  }

  private BackupWriter.Written fromAny(List<ClusterNode> nodes, long position, Backups backups)
      throws IOException {
    for (int i = 0; i < nodes.size(); i++) {
      BackupWriter writer = new BackupWriter(backups, full);
      writer.unusable().forEach(why -> err().println("caxton: " + why + "; it is not reused"));
      connection
          .storePlace()
          .map(
              store ->
                  store.startsWith("s3://") ? store : Path.of(store).toAbsolutePath().toString())
          .ifPresent(writer::objectStore);
      ExportSnapshotRequest request =
          ExportSnapshotRequest.newBuilder()
              .setMinPosition(position)
              .addAllKnownFiles(writer.knownFiles())
              .build();
      try (Stream<ExportSnapshotResponse> parts = nodes.get(i).exportSnapshot(request)) {
        return writer.write(parts.iterator());
      } catch (CaxtonException failure) {
        if (i == nodes.size() - 1 || failure.reason() == ErrorReason.PERMISSION_DENIED) {
          throw failure;
        }
        err()
            .println(
                nodes.get(i).address() + ": " + failure.getMessage() + "; trying another node");
      }
    }
    throw new CommandFailure(
        ExitCode.UNAVAILABLE,
        "no node responded, so no backup was taken",
        "See 'caxton cluster status'.");
  }
}
