package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.Backup;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.ReadOptions;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options by which {@code store prune} learns which objects backups still need. */
final class BackupProtection {
  @Option(
      names = "--backups",
      paramLabel = "PLACE",
      description =
          "Keep the objects that the backups in this folder or bucket refer to. Repeat it for each"
              + " place. If the cluster has backups, nothing is deleted without this option.")
  private List<String> places = List.of();

  @Option(
      names = "--ignore-backups",
      description = "Delete unused objects even if a backup may refer to them.")
  private boolean ignore;

  /**
   * @param incomplete why backups may need further objects
   */
  record Needed(Set<String> hashes, Optional<String> incomplete) {}

  Needed read(CaxtonClient client, String clusterKey) throws IOException {
    if (ignore && !places.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--ignore-backups contradicts --backups", "Leave out one of them.");
    }
    Set<String> hashes = new HashSet<>();
    Optional<String> incomplete = Optional.empty();
    boolean ownFound = false;
    for (String place : places) {
      try (Backups backups = Backups.at(place, Optional.empty())) {
        for (String id : ids(backups)) {
          Backup backup = backups.get(id);
          hashes.addAll(backup.getReferences().getSha256List());
          ownFound |= backup.getClusterKey().equals(clusterKey);
          if (!backup.hasReferences()) {
            incomplete =
                Optional.of(
                    "backup %s in %s does not list its objects. Deletion resumes once that backup is pruned."
                        .formatted(id, place));
          }
        }
      }
    }
    if (!ignore
        && !ownFound
        && (wasBackedUp(client) || (places.isEmpty() && wasRestored(client)))) {
      incomplete =
          Optional.of(
              "this cluster has backups. Name their place with --backups, or add"
                  + " --ignore-backups.");
    }
    return new Needed(hashes, incomplete);
  }

  private static List<String> ids(Backups backups) throws IOException {
    List<String> ids = backups.ids();
    if (ids.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "there is no backup in " + backups,
          "Give --backups the place that 'caxton backup create' was given.");
    }
    return ids;
  }

  private static boolean wasBackedUp(CaxtonClient client) {
    return CaxtonException.join(client.cluster().status()).stream()
        .flatMap(node -> node.view().stream())
        .anyMatch(GetNodeResponse::hasBackupAgeSeconds);
  }

  private static boolean wasRestored(CaxtonClient client) {
    return CaxtonException.join(client.cluster().incidents(ReadOptions.getDefaultInstance()))
        .getIncidentsList()
        .stream()
        .anyMatch(incident -> incident.getKind() == IncidentKind.INCIDENT_KIND_RESTORED);
  }
}
