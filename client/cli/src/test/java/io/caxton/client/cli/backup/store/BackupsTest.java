package io.caxton.client.cli.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.caxton.v1.Backup;
import io.caxton.v1.BackupPiece;
import io.caxton.v1.ExportSnapshotResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupsTest {
  @TempDir private Path folder;
  private Backups backups;

  @BeforeEach
  void open() throws IOException {
    backups = Backups.at(folder.toString(), Optional.empty());
  }

  /** As a node sends files whose content is their name. */
  private static List<ExportSnapshotResponse> parts(
      String cluster, Set<String> known, String... files) {
    Backup.Builder backup = Backup.newBuilder().setClusterKey(cluster);
    List<ExportSnapshotResponse> parts = new ArrayList<>();
    for (String file : files) {
      backup.addFilesBuilder().setName(file).setLengthBytes(file.length());
      if (!known.contains(file)) {
        parts.add(
            ExportSnapshotResponse.newBuilder().setData(ByteString.copyFromUtf8(file)).build());
      }
    }
    parts.addFirst(ExportSnapshotResponse.newBuilder().setBackup(backup).build());
    return parts;
  }

  private BackupWriter.Written write(String... files) throws IOException {
    BackupWriter writer = new BackupWriter(backups, false);
    return writer.write(parts("c", writer.knownFiles(), files).iterator());
  }

  private void readAll(String id) throws IOException {
    for (BackupPiece piece : Backups.pieces(backups.get(id)).toList()) {
      backups.read(piece);
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  @Test
  void shouldCopyWhatIsNewAndPruneWhatIsNotShared() throws IOException {
    Path foreign = Files.createFile(folder.resolve("notes.txt"));
    String first = write("a.run", "b.run").id();
    BackupWriter.Written second = write("b.run", "c.run");
    backups.put(new byte[] {1});
    for (Path file : files()) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(1));
    }
    BackupPiece underWay = backups.put(new byte[] {2});

    assertThat(backups.prune(1)).containsExactly(first);

    assertThat(second.copiedBytes()).isEqualTo("c.run".length());
    readAll(second.id());
    backups.read(underWay);
    assertThat(files()).contains(foreign).hasSize(5);
  }

  @Test
  void shouldNameEachFlippedBitAndEachMissingFile() throws IOException {
    String id = write("a.run", "s.manifest").id();
    assertThat(files()).hasSize(3);
    for (Path file : files()) {
      byte[] whole = Files.readAllBytes(file);
      for (int bit = 0; bit < 8 * whole.length; bit++) {
        byte[] flipped = whole.clone();
        flipped[bit / 8] ^= (byte) (1 << (bit % 8));
        Files.write(file, flipped);
        assertThatThrownBy(() -> readAll(id)).hasMessageStartingWith(file.getFileName().toString());
      }
      Files.delete(file);
      assertThatThrownBy(() -> readAll(id))
          .hasMessageContainingAll(file.getFileName().toString(), "is missing");
      Files.write(file, whole);
    }
  }

  @Test
  void shouldNeitherBuildUponNorPruneForABackupThatLacksAFile() throws IOException {
    write("a.run");
    Backup second = write("b.run").backup();
    Files.delete(folder.resolve(second.getFiles(0).getPieces(0).getSha256() + ".piece"));

    assertThatThrownBy(() -> backups.prune(1)).hasMessageContaining("no older backup is removed");
    assertThat(backups.ids()).hasSize(2);
    readAll(write("b.run").id());
  }

  @Test
  void shouldMakeNoBackupOfAPartOrOfAnotherCluster() throws IOException {
    String id = write("a.run").id();
    BackupWriter writer = new BackupWriter(backups, true);

    assertThatThrownBy(
            () -> writer.write(parts("c", Set.of("c.run"), "a.run", "b.run", "c.run").iterator()))
        .hasMessageContaining("wrong number of bytes for c.run");
    assertThatThrownBy(() -> writer.write(parts("other", Set.of(), "b.run").iterator()))
        .hasMessageContaining("of the cluster c, but the connected cluster is other");
    assertThat(backups.ids()).containsExactly(id);
    readAll(id);
    assertThat(files()).hasSize(2);
  }

  private Path firstPiece(BackupWriter.Written written) {
    return folder.resolve(written.backup().getFiles(0).getPieces(0).getSha256() + ".piece");
  }

  @Test
  void shouldCopyACorruptPieceAgain() throws IOException {
    write("a.run");
    Files.writeString(firstPiece(write("b.run")), "x.run");

    write("b.run");
    backups.prune(2);

    assertThat(backups.ids()).hasSize(2).allSatisfy(this::readAll);
  }

  @Test
  void shouldNotPruneWhileAKeptBackupIsCorrupt() throws IOException {
    String intact = write("a.run").id();
    Files.writeString(firstPiece(write("b.run")), "x.run");
    open();

    assertThatThrownBy(() -> backups.prune(1)).hasMessageContaining("no older backup is removed");
    write("c.run");
    assertThatThrownBy(() -> backups.prune(2)).hasMessageContaining("no older backup is removed");
    readAll(intact);

    write("c.run");
    assertThat(backups.prune(2)).hasSize(2);
  }

  @Test
  void shouldRefuseANewerFormat() throws IOException {
    String id = write("a.run").id();
    byte[] newer = Backup.newBuilder().setVersion(2).build().toByteArray();
    Path index = Files.write(folder.resolve(id + ".backup"), newer);
    Files.write(index, Hashing.sha256().hashBytes(newer).asBytes(), StandardOpenOption.APPEND);

    assertThatThrownBy(() -> backups.get(id))
        .hasMessageContaining("has format 2, but this build reads only format 1");
  }
}
