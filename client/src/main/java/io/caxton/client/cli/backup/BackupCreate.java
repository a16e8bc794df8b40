package io.caxton.client.cli.backup;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClusterNode;
import io.caxton.client.cli.backup.store.BackupWriter;
import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.cli.call.ClientCommand;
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
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.NodeRole;
import io.caxton.v1.Page;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "create",
    description =
        "Copies all fleets of a running cluster as they are at one position, with all that was"
            + " acknowledged before. Only what is new is copied.")
final class BackupCreate extends ClientCommand {
  @Mixin private BackupPlace place;

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Again and again, until Ctrl-C; after the first backup a failure does not end it.")
  private Duration every;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = "Afterwards remove all but the newest so many.")
  private Integer keep;

  @Option(names = "--full", description = "Also copy what the backup before has.")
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
      create(client, backups);
      while (every != null) {
        TimeUnit.NANOSECONDS.sleep(began + every.toNanos() - System.nanoTime());
        began = System.nanoTime();
        try {
          create(client, backups);
        } catch (IOException | CaxtonException | CommandFailure failure) {
          err().println("caxton: " + failure.getMessage());
        }
      }
    }
    return ExitCode.OK;
  }

  private void create(CaxtonClient client, Backups backups) throws IOException {
    long began = System.nanoTime();
    ListQueuesRequest anyRead =
        ListQueuesRequest.newBuilder().setPage(Page.newBuilder().setSize(1)).build();
    long acknowledged = join(client.queues().list(anyRead)).getInfo().getPosition();
    List<ClusterNode> nodes = nodes(client, backups.newest().map(Backup::getNodeId).orElse(""));
    BackupWriter.Written written = fromAny(nodes, acknowledged, backups);
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    // The metric of one node is enough.
    nodes.forEach(node -> node.noteBackup(took).exceptionally(unheard -> null).join());
    Map<String, Object> object = StoredBackupsCommand.describe(written.id(), written.backup());
    object.put("copied_bytes", written.copiedBytes());
    object.put("millis", took.toMillis());
    print(
        () -> object,
        () ->
            "Backup %s has all up to position %d: %s, of which %s were copied from %s in %s."
                .formatted(
                    written.id(),
                    written.backup().getPosition(),
                    Text.bytes(Backups.bytes(written.backup())),
                    Text.bytes(written.copiedBytes()),
                    written.backup().getNodeId(),
                    Text.millis((double) took.toMillis())));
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
        err().println(nodes.get(i).address() + ": " + failure.getMessage() + "; asks another node");
      }
    }
    throw new CommandFailure(
        ExitCode.UNAVAILABLE, "no node answers", "See 'caxton cluster status'.");
  }
}
