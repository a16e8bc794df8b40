package io.caxton.client.cli.backup;

import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.cli.backup.store.DamagedBackupException;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.Backup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(name = "list", description = "Lists the backups in a folder or bucket, oldest first.")
final class BackupList extends StoredBackupsCommand {
  @Override
  int run(Backups backups, List<String> ids) throws IOException {
    Table table = new Table("BACKUP", ">AGE", ">POSITION", ">SIZE", "CLUSTER");
    List<Object> all = new ArrayList<>();
    for (String id : ids) {
      try {
        Backup backup = backups.get(id);
        all.add(describe(id, backup));
        table.row(
            id,
            Text.millis((double) Math.max(0, System.currentTimeMillis() - backup.getWallMillis())),
            backup.getPosition(),
            Text.bytes(Backups.bytes(backup)),
            backup.getClusterKey());
      } catch (DamagedBackupException e) {
        all.add(Json.object("id", id, "damaged", List.of(e.getMessage())));
        table.row(id, "", "", "", "(corrupt)");
      }
    }
    print(Json.object("backups", all), table);
    return ExitCode.OK;
  }
}
