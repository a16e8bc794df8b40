package io.caxton.client.cli.drill;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.backup.BackupPlace;
import io.caxton.client.cli.backup.Restoring;
import io.caxton.client.cli.backup.store.BackupObjects;
import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Text;
import io.caxton.v1.Backup;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.NoteDrillRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RestoreTerms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    description =
        "Restores the newest backup into a temporary node on this machine and measures how long"
            + " that takes. The running cluster keeps serving.",
    footer = {"", "Example:", "  caxton drill restore backups --yes"})
final class RestoreDrill extends Drill {
  @Mixin private BackupPlace place;

  @Option(
      names = "--objective",
      paramLabel = "DURATION",
      defaultValue = "1m",
      converter = DurationConverter.class,
      description =
          "The recovery time objective for fetching and verifying the backup and starting the node"
              + " (default: ${DEFAULT-VALUE}).")
  private Duration objective;

  private String id;

  @Override
  String plan() throws IOException {
    try (Backups backups = place.open()) {
      List<String> ids = backups.ids();
      if (ids.isEmpty()) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "there is no backup in " + backups,
            "Use the folder or bucket that you passed to 'caxton backup create'.");
      }
      id = ids.getLast();
      Backup backup = backups.get(id);
      if (!backup.getClusterKey().equals(leader.getClusterKey())) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "backup " + id + " belongs to another cluster, " + backup.getClusterKey(),
            "Use the folder or bucket that holds this cluster's backups.");
      }
      Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
      if (Files.getFileStore(temporary).getUsableSpace() < 2 * Backups.bytes(backup)) {
        throw new CommandFailure(
            ExitCode.UNAVAILABLE,
            "cannot run the drill: "
                + temporary
                + " has less than "
                + Text.bytes(2 * Backups.bytes(backup))
                + " free",
            "Free disk space there, or run the drill on another machine.");
      }
      return "This drill restores backup %s (%s) into a temporary node on this machine, then deletes that node."
          .formatted(id, Text.bytes(Backups.bytes(backup)));
    }
  }

  @Override
  void cause(NoteDrillRequest.Builder note) throws IOException, InterruptedException {
    long began = System.nanoTime();
    long beganWallMillis = System.currentTimeMillis();
    try (Backups backups = place.open();
        TemporaryCluster trial = new TemporaryCluster("drill", 1, false, List.of());
        // The backup may have access control, and be older than this command's token.
        CaxtonClient restored =
            CaxtonClient.builder()
                .environment(Map.of())
                .addresses(trial.cluster().addresses())
                .token(trial.newOperatorToken())
                .build()) {
      fetch(backups, trial);
      long fetchMillis = (System.nanoTime() - began) / 1_000_000;
      trial.start(trial.cluster()::startAll);
      new Readiness(trial.cluster(), restored).awaitLeader(within);
      Incident.Builder row =
          await(
              "the temporary node did not report the restore",
              () ->
                  join(restored.cluster().incidents(ReadOptions.getDefaultInstance()))
                      .getIncidentsList()
                      .stream()
                      .filter(
                          one ->
                              one.getKind() == IncidentKind.INCIDENT_KIND_RESTORED
                                  && one.getBeganWallMillis() > beganWallMillis)
                      .findFirst())
              .toBuilder();
      row.getPhasesBuilder().setDiscoveryMillis(fetchMillis + row.getPhases().getDiscoveryMillis());
      note.setRestored(
          row.setSubject(id)
              .setBeganWallMillis(beganWallMillis)
              .setObjectiveMillis(objective.toMillis()));
    }
  }

  private void fetch(Backups backups, TemporaryCluster trial)
      throws IOException, InterruptedException {
    try (ExecutorService aside = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<String> restore =
          () -> {
            Backup backup = backups.get(id);
            new BackupObjects(connection.storePlace(), place.endpoint()).requireIntact(backup);
            Restoring.restore(
                backups,
                backup,
                Restoring.data(trial.cluster()),
                RestoreTerms.getDefaultInstance());
            return id;
          };
      aside.invokeAny(List.of(restore), within.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      throw givenUp("the backup was still being fetched");
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException ofFiles -> throw ofFiles;
        case RuntimeException other -> throw other;
        default -> throw new IllegalStateException(failed.getCause());
      }
    }
  }
}
