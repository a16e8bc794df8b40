package io.caxton.client.cli.backup;

import io.caxton.client.cli.backup.store.BackupObjects;
import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.v1.Backup;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command on backups that are there; it needs no cluster. */
@Command(mixinStandardHelpOptions = true)
abstract class StoredBackupsCommand implements Callable<Integer> {
  @Mixin private BackupPlace place;

  @Option(names = "--json", description = "Print JSON instead of text, for scripts.")
  private boolean json;

  @Spec CommandSpec spec;

  /**
   * @param ids at least one, the oldest first
   */
  abstract int run(Backups backups, List<String> ids) throws IOException, InterruptedException;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    try (Backups backups = place.open()) {
      List<String> ids = backups.ids();
      if (ids.isEmpty()) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "there is no backup in " + backups,
            "Use the folder or bucket that you passed to 'caxton backup create'.");
      }
      return run(backups, ids);
    }
  }

  /**
   * @param store the value of {@code --store}, or null
   */
  final BackupObjects objects(String store) {
    return new BackupObjects(Optional.ofNullable(store), place.endpoint());
  }

  /** By its whole id, or its number. */
  static String named(List<String> ids, String typed) {
    return ids.stream()
        .filter(id -> id.equals(typed) || typed.matches("0*" + Backups.number(id)))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "there is no backup '" + typed + "'",
                    "Run 'caxton backup list' to see all backups; the newest is "
                        + ids.getLast()
                        + "."));
  }

  static Map<String, Object> describe(String id, Backup backup) {
    return Json.object(
        "id",
        id,
        "cluster",
        backup.getClusterKey(),
        "node_id",
        backup.getNodeId(),
        "wall_millis",
        backup.getWallMillis(),
        "position",
        backup.getPosition(),
        "log_index",
        backup.getLogIndex(),
        "digest",
        HexFormat.of().toHexDigits(backup.getDigest()),
        "bytes",
        Backups.bytes(backup));
  }

  final void print(Map<String, Object> object, Object text) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(json ? Json.of(object) : text.toString().stripTrailing());
    out.flush();
  }
}
