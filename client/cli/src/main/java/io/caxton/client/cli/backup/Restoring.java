package io.caxton.client.cli.backup;

import io.caxton.client.cli.backup.store.Backups;
import io.caxton.client.cluster.Folders;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.RestoredData;
import io.caxton.client.console.Progress;
import io.caxton.v1.Backup;
import io.caxton.v1.BackupFile;
import io.caxton.v1.BackupPiece;
import io.caxton.v1.RestoreTerms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Brings a backup into the data directories of a new cluster: into all, or into none. */
public final class Restoring {
  private Restoring() {}

  public static List<RestoredData> data(LocalCluster cluster) {
    return cluster.nodes().stream().map(node -> new RestoredData(node.dataDir())).toList();
  }

  /** Gives the position at which that cluster begins. */
  public static long restore(
      Backups backups, Backup backup, List<RestoredData> all, RestoreTerms terms)
      throws IOException, InterruptedException {
    for (RestoredData data : all) {
      data.begin();
    }
    try {
      fetch(backups, backup, all.getFirst().aside());
      long position = all.getFirst().seed(backup.getDigest(), terms);
      for (RestoredData other : all.subList(1, all.size())) {
        other.copy(all.getFirst());
      }
      for (RestoredData data : all) {
        data.finish();
      }
      return position;
    } catch (IOException e) {
      throw new IOException(
          "the backup was not restored into " + all.getFirst().dataDir() + ": " + e.getMessage(),
          e);
    } finally {
      for (RestoredData data : all) {
        data.discard();
      }
    }
  }

  private static void fetch(Backups backups, Backup backup, Path folder) throws IOException {
    try (Progress progress = Progress.of("bytes restored", Backups.bytes(backup))) {
      long bytes = 0;
      for (BackupFile file : backup.getFilesList()) {
        Path to = Files.createFile(folder.resolve(file.getName()));
        for (BackupPiece piece : file.getPiecesList()) {
          Files.write(to, backups.read(piece), StandardOpenOption.APPEND);
          bytes += piece.getLengthBytes();
          progress.at(bytes);
        }
        Folders.sync(to);
      }
    }
  }
}
