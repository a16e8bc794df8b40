package io.caxton.client.cli.backup.store;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.store.ObjectStore;
import io.caxton.v1.Backup;
import io.caxton.v1.BackupFile;
import io.caxton.v1.BackupPiece;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The backups of one cluster in one store. Each is an index, written last, that names pieces by
 * their SHA-256; backups share the pieces of the runs that they have in common.
 */
public final class Backups implements AutoCloseable {
  private static final int VERSION = 1;
  private static final int SHA256_BYTES = 32;
  private static final String INDEX = ".backup";
  private static final Pattern ID = Pattern.compile("[0-9]{6,9}-[0-9]{8}T[0-9]{6}Z");
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern PIECE = Pattern.compile(SHA256 + "\\.piece([0-9]+\\.tmp)?");
  private static final Pattern FILE = Pattern.compile("[a-z0-9-]+\\.(run|manifest)");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** A younger piece that no index names may be of a backup that is being written. */
  private static final Duration UNDER_WAY = Duration.ofDays(1);

  /** How long pruning relies on an earlier read of a piece by this process. */
  private static final Duration VERIFIED_FOR = Duration.ofDays(1);

  private final Cache<BackupPiece, Boolean> verified =
      CacheBuilder.newBuilder().expireAfterWrite(VERIFIED_FOR).build();
  private final String place;
  private final ObjectStore store;

  private Backups(String place, ObjectStore store) {
    this.place = place;
    this.store = store;
  }

  /**
   * @param place a folder, or s3://BUCKET/FOLDER
   * @param endpoint of a bucket that is not at AWS
   */
  public static Backups at(String place, Optional<URI> endpoint) throws IOException {
    if (place.startsWith("s3://")) {
      return new Backups(place, ObjectStore.at(place, endpoint));
    }
    if (place.isBlank() || place.matches("[A-Za-z0-9]+:/.*")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "'" + place + "' is not a valid backup location",
          "Name a folder, or s3://BUCKET/FOLDER.");
    }
    return new Backups(place, ObjectStore.folder(Path.of(place)));
  }

  /** The oldest first, by their numbers: no clock decides which is the newest. */
  public List<String> ids() throws IOException {
    return store.list().keySet().stream()
        .filter(name -> name.endsWith(INDEX))
        .map(name -> name.substring(0, name.length() - INDEX.length()))
        .filter(ID.asMatchPredicate())
        .sorted(Comparator.comparingInt(Backups::number))
        .toList();
  }

  public static int number(String id) {
    return Integer.parseInt(id, 0, id.indexOf('-'), 10);
  }

  /**
   * @throws DamagedBackupException if its index is not as it was written
   */
  public Backup get(String id) throws IOException {
    byte[] bytes = whole(id + INDEX);
    int end = bytes.length - SHA256_BYTES;
    if (end < 0
        || !Arrays.equals(
            Hashing.sha256().hashBytes(bytes, 0, end).asBytes(),
            Arrays.copyOfRange(bytes, end, bytes.length))) {
      throw damaged(id + INDEX, "does not match its checksum");
    }
    Backup backup = Backup.parser().parseFrom(bytes, 0, end);
    if (backup.getVersion() != VERSION) {
      throw new IOException(
          "backup %s has format %d, but this build reads only format %d: use a newer Caxton"
              .formatted(id, backup.getVersion(), VERSION));
    }
    if (!backup.getFilesList().stream().map(BackupFile::getName).allMatch(FILE.asMatchPredicate())
        || !backup.getReferences().getSha256List().stream().allMatch(SHA256.asMatchPredicate())
        || !pieces(backup).map(BackupPiece::getSha256).allMatch(SHA256.asMatchPredicate())) {
      throw damaged(id + INDEX, "contains an invalid file name or hash");
    }
    return backup;
  }

  /** Of those whose index is whole. */
  public Optional<Backup> newest() throws IOException {
    for (String id : ids().reversed()) {
      try {
        return Optional.of(get(id));
      } catch (DamagedBackupException passedOver) {
        // It must not keep new backups from being made; 'verify' names it.
      }
    }
    return Optional.empty();
  }

  /** Makes pieces that were put a backup; gives its id. */
  String add(Backup backup) throws IOException {
    if (presentFiles(backup).size() < backup.getFilesCount()) {
      throw new IOException(
          "files in "
              + place
              + " were removed while the backup was written. Run the backup again.");
    }
    List<String> ids = ids();
    String id =
        String.format(
            Locale.ROOT,
            "%06d-%s",
            ids.isEmpty() ? 1 : number(ids.getLast()) + 1,
            TIME.format(Instant.ofEpochMilli(backup.getWallMillis())));
    byte[] message = backup.toBuilder().setVersion(VERSION).build().toByteArray();
    store.put(
        id + INDEX,
        ByteBuffer.allocate(message.length + SHA256_BYTES)
            .put(message)
            .put(Hashing.sha256().hashBytes(message).asBytes())
            .array());
    get(id);
    return id;
  }

  /** Stores it, and reads it back. */
  BackupPiece put(byte[] content) throws IOException {
    BackupPiece piece =
        BackupPiece.newBuilder()
            .setSha256(Hashing.sha256().hashBytes(content).toString())
            .setLengthBytes(content.length)
            .build();
    store.put(name(piece), content);
    read(piece);
    return piece;
  }

  /**
   * @throws DamagedBackupException if it is not as it was written
   */
  public byte[] read(BackupPiece piece) throws IOException {
    verified.invalidate(piece);
    byte[] content = whole(name(piece));
    if (!Hashing.sha256().hashBytes(content).toString().equals(piece.getSha256())) {
      throw damaged(name(piece), "does not match its checksum");
    }
    verified.put(piece, true);
    return content;
  }

  /** Those of which each piece is there in its full length; none is read. */
  List<BackupFile> presentFiles(Backup backup) throws IOException {
    Map<String, ObjectStore.Entry> all = store.list();
    Predicate<BackupPiece> there =
        piece ->
            all.containsKey(name(piece))
                && all.get(name(piece)).lengthBytes() == piece.getLengthBytes();
    return backup.getFilesList().stream()
        .filter(file -> file.getPiecesList().stream().allMatch(there))
        .toList();
  }

  /** Removes those of these pieces that no backup names. */
  void discard(List<BackupPiece> pieces) throws IOException {
    if (pieces.isEmpty()) {
      return;
    }
    Set<BackupPiece> unwanted = new HashSet<>(pieces);
    for (String id : ids()) {
      pieces(get(id)).forEach(unwanted::remove);
    }
    for (BackupPiece piece : unwanted) {
      store.delete(name(piece));
    }
  }

  /**
   * Removes all but the newest backups, and returns the ids removed.
   *
   * @throws DamagedBackupException if a backup that would remain is corrupt; nothing is removed
   */
  public List<String> prune(int keep) throws IOException {
    List<String> ids = ids();
    List<String> removed = ids.subList(0, Math.max(0, ids.size() - keep));
    Set<String> unwanted = new TreeSet<>();
    Instant old = Instant.now().minus(UNDER_WAY);
    store
        .list()
        .forEach(
            (name, entry) -> {
              if (PIECE.matcher(name).matches() && entry.written().isBefore(old)) {
                unwanted.add(name);
              }
            });
    for (String id : removed) {
      try {
        pieces(get(id)).map(Backups::name).forEach(unwanted::add);
      } catch (DamagedBackupException unknown) {
        // Its pieces go when they are old.
      }
    }
    for (String id : ids.subList(removed.size(), ids.size())) {
      Backup kept = get(id);
      if (presentFiles(kept).size() < kept.getFilesCount()) {
        throw damaged(id + INDEX, "names files that are missing, so no older backup is removed");
      }
      if (!removed.isEmpty()) {
        verifyKept(id, kept);
      }
      pieces(kept).map(Backups::name).forEach(unwanted::remove);
    }
    for (String id : removed) {
      store.delete(id + INDEX);
    }
    for (String name : unwanted) {
      store.delete(name);
    }
    return removed;
  }

  private void verifyKept(String id, Backup kept) throws DamagedBackupException {
    try {
      for (BackupPiece piece : pieces(kept).toList()) {
        if (verified.getIfPresent(piece) == null) {
          read(piece);
        }
      }
    } catch (IOException e) {
      throw new DamagedBackupException(
          "backup %s cannot be restored, so no older backup is removed: %s. Pruning resumes when all backups within --keep are intact."
              .formatted(id, e.getMessage()));
    }
  }

  public static Stream<BackupPiece> pieces(Backup backup) {
    return backup.getFilesList().stream().flatMap(file -> file.getPiecesList().stream());
  }

  public static long bytes(Backup backup) {
    return backup.getFilesList().stream().mapToLong(BackupFile::getLengthBytes).sum();
  }

  private static String name(BackupPiece piece) {
    return piece.getSha256() + ".piece";
  }

  private byte[] whole(String name) throws IOException {
    Optional<byte[]> content;
    try {
      content = store.get(name);
    } catch (IOException e) {
      throw new IOException(name + " cannot be read: " + e.getMessage(), e);
    }
    return content.orElseThrow(() -> damaged(name, "is missing"));
  }

  private DamagedBackupException damaged(String name, String how) {
    return new DamagedBackupException(name + " in " + place + " " + how);
  }

  @Override
  public String toString() {
    return place;
  }

  @Override
  public void close() {
    store.close();
  }
}
