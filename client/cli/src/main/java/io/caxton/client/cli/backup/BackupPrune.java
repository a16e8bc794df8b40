package io.caxton.client.cli.backup;

import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "prune",
    description =
        "Verifies the newest backups, then removes the older ones. Removes nothing if a backup that"
            + " would remain is corrupt.")
final class BackupPrune extends StoredBackupsCommand {
  static final int KEEP_MAX = 100_000;

  @Option(
      names = "--keep",
      paramLabel = "N",
      required = true,
      description = "The number of newest backups to keep, 1 to 100000.")
  private int keep;

  @Override
  int run(Backups backups, List<String> ids) throws IOException {
    Range.check("--keep", keep, 1, KEEP_MAX);
    List<String> removed = backups.prune(keep);
    print(
        Json.object("removed", removed),
        Text.plural(removed.size(), "backup")
            + " removed, "
            + Math.min(keep, ids.size())
            + " kept");
    return ExitCode.OK;
  }
}
