package io.caxton.server.backup;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.caxton.server.engine.Engine;
import io.caxton.server.error.RefusedException;
import io.caxton.server.read.ReferenceScan;
import io.caxton.state.snapshot.HeldSnapshot;
import io.caxton.state.snapshot.Pin;
import io.caxton.v1.Backup;
import io.caxton.v1.BackupReferences;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExportSnapshotResponse;
import io.caxton.v1.Reference;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the state of this node as the files of a snapshot. Its callers may wait. */
public final class SnapshotExport {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotExport.class);
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int REFERENCES_PER_RESPONSE = 10_000;
  private static final int TRIES = 20;
  private static final long RETRY_MILLIS = 1_000;

  private final String nodeId;
  private final Supplier<String> clusterKey;
  private final Engine engine;
  private final LongSupplier wallClock;
  private final ReentrantLock preparing = new ReentrantLock();

  /** All that is left to send. It does not retain the state, however slow the reader is. */
  private record Prepared(HeldSnapshot snapshot, Optional<List<String>> references) {}

  public SnapshotExport(
      String nodeId, Supplier<String> clusterKey, Engine engine, LongSupplier wallClock) {
    this.nodeId = nodeId;
    this.clusterKey = clusterKey;
    this.engine = engine;
    this.wallClock = wallClock;
  }

  /**
   * @param known names of files that are left out
   * @param reader false when it has gone
   */
  public void send(Set<String> known, Predicate<ExportSnapshotResponse> reader) {
    try {
      Prepared prepared = prepare(reader);
      try (HeldSnapshot snapshot = prepared.snapshot()) {
        for (Path file : snapshot.files()) {
          if (!known.contains(file.getFileName().toString())) {
            snapshot.verify(file);
            if (!sendFile(file, reader)) {
              return;
            }
          }
        }
        prepared.references().ifPresent(hashes -> sendReferences(hashes, reader));
      }
    } catch (IOException | UncheckedIOException e) {
      throw notNow(e.getMessage());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw notNow("it is shutting down");
    }
  }

  /**
   * Sends the first message, which never waits for the reader. One backup at a time has a state.
   */
  private Prepared prepare(Predicate<ExportSnapshotResponse> reader)
      throws IOException, InterruptedException {
    preparing.lockInterruptibly();
    try (Pin open = engine.keepFilesOpen()) {
      long wallMillis = wallClock.getAsLong();
      Engine.Saved saved = save();
      try {
        boolean reads =
            reader.test(
                ExportSnapshotResponse.newBuilder()
                    .setBackup(describe(saved).setWallMillis(wallMillis))
                    .build());
        return new Prepared(saved.snapshot(), reads ? references(saved) : Optional.empty());
      } catch (IOException | RuntimeException e) {
        saved.snapshot().close();
        throw e;
      }
    } finally {
      preparing.unlock();
    }
  }

  private Engine.Saved save() throws InterruptedException {
    for (int tried = 1; ; tried++) {
      Optional<Engine.Saved> saved = engine.save();
      if (saved.isPresent()) {
        return saved.get();
      }
      if (tried == TRIES || engine.snapshotFailures().last().isPresent()) {
        throw notNow(engine.snapshotFailures().last().orElse("it is busy with other snapshots"));
      }
    }
  }

  private Backup.Builder describe(Engine.Saved saved) throws IOException {
    Backup.Builder backup =
        Backup.newBuilder()
            .setClusterKey(clusterKey.get())
            .setNodeId(nodeId)
            .setPosition(saved.state().position())
            .setDigest(saved.state().digest())
            .setLogIndex(saved.snapshot().manifest().getIndex());
    for (Path file : saved.snapshot().files()) {
      backup
          .addFilesBuilder()
          .setName(file.getFileName().toString())
          .setLengthBytes(Files.size(file));
    }
    return backup;
  }

  private static Optional<List<String>> references(Engine.Saved saved) {
    try {
      // Reading a corrupt task would take this node out of service, which a backup must not cause.
      for (Path file : saved.snapshot().files()) {
        saved.snapshot().verify(file);
      }
      return Optional.of(
          Lists.transform(
              new ReferenceScan(saved.snapshot().bodies()).of(saved.state()),
              Reference::getSha256));
    } catch (IOException | IllegalStateException e) {
      // The backup still completes if the caller has an intact copy of that file.
      LOG.error(
          "this backup will not list the large objects that it references, because a "
              + "snapshot file is unreadable",
          e);
      return Optional.empty();
    }
  }

  private static void sendReferences(
      List<String> hashes, Predicate<ExportSnapshotResponse> reader) {
    // An empty response distinguishes a state without references from an unknown list.
    List<List<String>> parts =
        hashes.isEmpty() ? List.of(hashes) : Lists.partition(hashes, REFERENCES_PER_RESPONSE);
    for (List<String> part : parts) {
      if (!reader.test(
          ExportSnapshotResponse.newBuilder()
              .setReferences(BackupReferences.newBuilder().addAllSha256(part))
              .build())) {
        return;
      }
    }
  }

  private static boolean sendFile(Path file, Predicate<ExportSnapshotResponse> reader)
      throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
        if (!reader.test(
            ExportSnapshotResponse.newBuilder()
                .setData(ByteString.copyFrom(chunk, 0, length))
                .build())) {
          return false;
        }
      }
    }
    return true;
  }

  private RefusedException notNow(String why) {
    return RefusedException.retryLater(
        ErrorReason.NOT_READY,
        "node " + nodeId + " cannot send its state for a backup: " + why,
        RETRY_MILLIS);
  }
}
