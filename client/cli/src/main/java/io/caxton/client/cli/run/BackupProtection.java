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
          "Keep the objects that the backups in this directory or bucket refer to. Repeat the"
              + " option for each backup location. If the cluster has backups, nothing is deleted"
              + " without this option or --ignore-backups.")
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
          ExitCode.USAGE,
          "--ignore-backups contradicts --backups",
          "Remove one of the two options.");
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
              "this cluster has backups. Give their location with --backups, or add"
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
          "Set --backups to the location that you passed to 'caxton backup create'.");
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
