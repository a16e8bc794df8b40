package io.caxton.client.cli.backup.store;

import com.google.protobuf.ByteString;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Progress;
import io.caxton.v1.Backup;
import io.caxton.v1.BackupFile;
import io.caxton.v1.BackupPiece;
import io.caxton.v1.ExportSnapshotResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Writes one backup of what a node sends; files of the previous backup are verified and reused. */
public final class BackupWriter {
  private static final int PIECE_BYTES = 16 << 20;

  private final Backups backups;
  private final Optional<Backup> before;
  private final Map<String, BackupFile> known = new TreeMap<>();
  private final List<BackupPiece> put = new ArrayList<>();
  private final List<String> unusable = new ArrayList<>();
  private String objectStore = "";
  private long copiedBytes;

  /** A backup that is whole in its store. */
  public record Written(String id, Backup backup, long copiedBytes) {}

  /**
   * @param full copy everything, which also mends damaged pieces that older backups share
   */
  public BackupWriter(Backups backups, boolean full) throws IOException {
    this.backups = backups;
    before = backups.newest();
    if (before.isPresent() && !full) {
      // Manifests of two nodes differ under one name; runs do not.
      before.get().getFilesList().stream()
          .filter(file -> file.getName().endsWith(".run"))
          .forEach(this::reuseIfIntact);
    }
  }

  private void reuseIfIntact(BackupFile file) {
    try {
      for (BackupPiece piece : file.getPiecesList()) {
        backups.read(piece);
      }
      known.put(file.getName(), file);
    } catch (IOException e) {
      // This includes archived objects, which are listed but cannot be read.
      unusable.add(e.getMessage());
    }
  }

  /** Why files of the previous backup cannot be reused. */
  public List<String> unusable() {
    return unusable;
  }

  /** Records where the cluster's large objects are stored. */
  public void objectStore(String place) {
    objectStore = place;
  }

  /** Names of the files that need not be sent. */
  public Set<String> knownFiles() {
    return known.keySet();
  }

  /** One that fails gives its room back: the disk may be full, and a node's, too. */
  public Written write(Iterator<ExportSnapshotResponse> parts) throws IOException {
    try {
      return writeWhole(parts);
    } catch (IOException | RuntimeException failure) {
      try {
        backups.discard(put);
      } catch (IOException leftToPrune) {
        failure.addSuppressed(leftToPrune);
      }
      throw failure;
    }
  }

  private Written writeWhole(Iterator<ExportSnapshotResponse> parts) throws IOException {
    Backup told = parts.next().getBackup();
    if (before.isPresent() && !before.get().getClusterKey().equals(told.getClusterKey())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "%s has backups of the cluster %s, but the connected cluster is %s"
              .formatted(backups, before.get().getClusterKey(), told.getClusterKey()),
          "Use a separate folder for each cluster's backups. A restored cluster counts as a new"
              + " cluster.");
    }
    long bytes =
        told.getFilesList().stream()
            .filter(file -> !known.containsKey(file.getName()))
            .mapToLong(BackupFile::getLengthBytes)
            .sum();
    Backup.Builder backup = told.toBuilder().clearFiles().setObjectStore(objectStore);
    try (Progress progress = Progress.of("bytes copied", bytes)) {
      for (BackupFile file : told.getFilesList()) {
        backup.addFiles(
            known.containsKey(file.getName())
                ? known.get(file.getName())
                : copy(file, parts, progress));
      }
    }
    while (parts.hasNext()) {
      ExportSnapshotResponse part = parts.next();
      if (part.hasReferences()) {
        backup.getReferencesBuilder().addAllSha256(part.getReferences().getSha256List());
      }
    }
    return new Written(backups.add(backup.build()), backup.build(), copiedBytes);
  }

  private BackupFile copy(
      BackupFile file, Iterator<ExportSnapshotResponse> parts, Progress progress)
      throws IOException {
    BackupFile.Builder copied = file.toBuilder();
    ByteString piece = ByteString.EMPTY;
    for (long left = file.getLengthBytes(); left > 0; ) {
      ByteString data = parts.hasNext() ? parts.next().getData() : ByteString.EMPTY;
      if (data.isEmpty() || data.size() > left) {
        throw new IOException(
            "the node sent the wrong number of bytes for "
                + file.getName()
                + ". Run the backup again.");
      }
      piece = piece.concat(data);
      left -= data.size();
      if (left == 0 || piece.size() >= PIECE_BYTES) {
        put.add(backups.put(piece.toByteArray()));
        copied.addPieces(put.getLast());
        copiedBytes += piece.size();
        progress.at(copiedBytes);
        piece = ByteString.EMPTY;
      }
    }
    return copied.build();
  }
}
