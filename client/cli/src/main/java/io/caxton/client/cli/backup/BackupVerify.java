package io.caxton.client.cli.backup;

import io.caxton.client.cli.backup.store.BackupObjects;
import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.cli.backup.store.DamagedBackupException;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Progress;
import io.caxton.v1.Backup;
import io.caxton.v1.BackupPiece;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "verify",
    description =
        "Reads every byte of the backups and of the large objects that they refer to, and reports"
            + " what is missing or corrupt.",
    footer = {"", "Exits with code 1 if a backup is corrupt or incomplete."})
final class BackupVerify extends StoredBackupsCommand {
  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "BACKUP",
      description = "The id or sequence number of the backup to verify (default: all backups).")
  private String which;

  @Option(
      names = "--store",
      paramLabel = "PLACE",
      description =
          "Check the large objects in this folder or bucket (default: the --store that 'backup"
              + " create' was given).")
  private String store;

  @Override
  int run(Backups backups, List<String> ids) throws IOException {
    Map<String, List<String>> damages = new LinkedHashMap<>();
    Map<String, String> unchecked = new LinkedHashMap<>();
    BackupObjects objects = objects(store);
    Map<BackupPiece, List<String>> sharers = new LinkedHashMap<>();
    for (String id : which == null ? ids : List.of(named(ids, which))) {
      damages.put(id, new ArrayList<>());
      try {
        Backup backup = backups.get(id);
        damages.get(id).addAll(objects.problems(backup));
        objects.unchecked(backup).ifPresent(why -> unchecked.put(id, why));
        Backups.pieces(backup)
            .distinct()
            .forEach(piece -> sharers.computeIfAbsent(piece, first -> new ArrayList<>()).add(id));
      } catch (DamagedBackupException e) {
        damages.get(id).add(e.getMessage());
      }
    }
    try (Progress progress = Progress.of("files read", sharers.size())) {
      int read = 0;
      for (Map.Entry<BackupPiece, List<String>> piece : sharers.entrySet()) {
        try {
          backups.read(piece.getKey());
        } catch (IOException e) {
          piece.getValue().forEach(id -> damages.get(id).add(e.getMessage()));
        }
        progress.at(++read);
      }
    }
    return report(damages, unchecked);
  }

  private int report(Map<String, List<String>> damages, Map<String, String> unchecked) {
    List<Object> all = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    damages.forEach(
        (id, found) -> {
          all.add(
              Json.object(
                  "id", id, "damaged", found, "objects_unchecked", unchecked.containsKey(id)));
          lines.add(
              id
                  + (found.isEmpty()
                      ? " is intact"
                      : " is CORRUPT: " + BackupObjects.summary(found))
                  + (unchecked.containsKey(id) ? "; " + unchecked.get(id) : ""));
        });
    boolean whole = damages.values().stream().allMatch(List::isEmpty);
    if (!whole) {
      lines.add(
          "Run 'caxton backup create': it copies corrupt pieces again if the node still has them."
              + " It cannot repair large objects.");
    }
    print(Json.object("whole", whole, "backups", all), String.join("\n", lines));
    return whole ? ExitCode.OK : ExitCode.FAILED;
  }
}
