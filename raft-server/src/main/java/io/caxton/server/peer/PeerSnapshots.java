package io.caxton.server.peer;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.consensus.SnapshotFetcher;
import io.caxton.state.snapshot.ManifestFile;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.ReadSnapshotFileRequest;
import io.caxton.v1.ReadSnapshotFileResponse;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotRun;
import io.caxton.v1.TakeSnapshotRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the runs of a snapshot from the other nodes, and offers this node's own to them. A
 * snapshot that was replaced meanwhile is no loss: the newest one of that node is taken.
 */
public final class PeerSnapshots implements SnapshotFetcher, SnapshotFiles {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSnapshots.class);

  /** The name under which a node offers the manifest of its newest snapshot. */
  private static final String NEWEST_MANIFEST = "newest-manifest";

  private static final long SNAPSHOT_SECONDS = 600;
  private static final long LENT_SECONDS = 60;

  private final String nodeId;
  private final SnapshotStore store;
  private final LentSnapshots lent;
  private final PeerChannels channels;
  private final Supplier<String> clusterKey;
  private final Supplier<ConsensusStatus> status;
  private final BooleanSupplier closing;

  /** Who gave the last run. Each node writes other files, so from this one least is to fetch. */
  private volatile String lastSource = "";

  public PeerSnapshots(
      String nodeId,
      SnapshotStore store,
      PeerChannels channels,
      Supplier<String> clusterKey,
      Supplier<ConsensusStatus> status,
      BooleanSupplier closing) {
    this.nodeId = nodeId;
    this.store = store;
    this.lent =
        new LentSnapshots(store, CompletableFuture.delayedExecutor(LENT_SECONDS, TimeUnit.SECONDS));
    this.channels = channels;
    this.clusterKey = clusterKey;
    this.status = status;
    this.closing = closing;
  }

  @Override
  public FileChannel open(String fileName) throws IOException {
    Optional<Path> file = fileName.equals(NEWEST_MANIFEST) ? lent.lendNewest() : lent.run(fileName);
    store.verifyRun(fileName);
    return FileChannel.open(
        file.orElseThrow(() -> new NoSuchFileException(fileName)), StandardOpenOption.READ);
  }

  @Override
  public synchronized void fetch(LogPosition at, Path manifestFile) throws IOException {
    // A manifest that arrived during a long fetch may be older than what that has brought.
    if (store.newest().filter(own -> own.getIndex() >= at.index()).isPresent()) {
      return;
    }
    SnapshotManifest shipped = ManifestFile.read(manifestFile);
    IOException failure = new IOException("there is no other node to fetch a snapshot from");
    for (NodeAddress peer : sources()) {
      try {
        fetch(shipped, store.missingAsKnown(shipped), peer);
        return;
      } catch (IOException e) {
        failure = e;
      }
      try {
        SnapshotManifest newest = newestOf(peer);
        if (newest.getIndex() >= at.index()) {
          fetch(newest, store.missingAsKnown(newest), peer);
          return;
        }
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  /**
   * The last one first, then the leader: it shipped the manifest, but may have become this node.
   */
  private List<NodeAddress> sources() {
    String last = lastSource;
    lastSource = "";
    return status.get().othersThan(nodeId).stream()
        .sorted(Comparator.comparing(peer -> !peer.getNodeId().equals(last)))
        .toList();
  }

  /** Has another node write a snapshot now, and fetches it. */
  public void fetchCurrent(LogPosition atLeast) throws IOException {
    withCurrent(atLeast, this::fetch);
  }

  /**
   * Downloads such a snapshot without installing it, so that {@link #fetchCurrent} has little left
   * to do.
   */
  public synchronized void prefetch(LongSupplier spareBytes) throws IOException {
    try {
      withCurrent(
          LogPosition.NONE,
          (manifest, missing, peer) -> {
            long bytes = missing.stream().mapToLong(SnapshotRun::getLengthBytes).sum();
            if (bytes > spareBytes.getAsLong()) {
              throw new IOException(
                  "the copy needs "
                      + bytes
                      + " bytes, but this node's disk can spare only "
                      + spareBytes.getAsLong());
            }
            download(missing, peer);
            lastSource = peer.getNodeId();
          });
    } catch (IOException e) {
      store.abandonFetch();
      throw e;
    }
  }

  /** Calls {@link SnapshotStore#deleteLeftovers} while no fetch is running. */
  public synchronized void deleteLeftovers(int newestCount) throws IOException {
    store.deleteLeftovers(newestCount);
  }

  private interface Transfer {
    void run(SnapshotManifest manifest, List<SnapshotRun> missing, NodeAddress peer)
        throws IOException;
  }

  private synchronized void withCurrent(LogPosition atLeast, Transfer transfer) throws IOException {
    IOException failure = new IOException("there is no other node to fetch a snapshot from");
    for (NodeAddress peer : sources()) {
      try {
        channels.redial(peer.getClientAddress());
        ClusterGrpc.newBlockingStub(channels.to(peer.getClientAddress()))
            .withDeadlineAfter(SNAPSHOT_SECONDS, TimeUnit.SECONDS)
            .takeSnapshot(TakeSnapshotRequest.getDefaultInstance());
        SnapshotManifest newest = newestOf(peer);
        if (newest.getIndex() >= atLeast.index()) {
          transfer.run(newest, store.missing(newest), peer);
          return;
        }
        failure =
            new IOException(
                "the newest snapshot of node "
                    + peer.getNodeId()
                    + " is at index "
                    + newest.getIndex()
                    + ", but "
                    + atLeast
                    + " or later is needed");
      } catch (IOException | RuntimeException e) {
        failure =
            new IOException(
                "could not fetch a snapshot from " + peer.getNodeId() + ": " + e.getMessage(), e);
      }
    }
    throw failure;
  }

  private void fetch(SnapshotManifest manifest, List<SnapshotRun> missing, NodeAddress peer)
      throws IOException {
    download(missing, peer);
    store.install(manifest);
    LOG.info("installed a snapshot at index {} from {}", manifest.getIndex(), peer.getNodeId());
  }

  private void download(List<SnapshotRun> missing, NodeAddress peer) throws IOException {
    for (SnapshotRun run : missing) {
      Path temporary = store.temporaryFor(run);
      LOG.info(
          "fetching snapshot file {} ({} bytes) from {}",
          run.getName(),
          run.getLengthBytes(),
          peer.getNodeId());
      read(run.getName(), peer, temporary);
      store.accept(run, temporary);
      lastSource = peer.getNodeId();
    }
  }

  private SnapshotManifest newestOf(NodeAddress peer) throws IOException {
    Path temporary = Files.createTempFile("caxton-manifest", "");
    try {
      read(NEWEST_MANIFEST, peer, temporary);
      return ManifestFile.read(temporary);
    } finally {
      Files.delete(temporary);
    }
  }

  /** Appends to what an earlier try has left. */
  private void read(String fileName, NodeAddress peer, Path temporary) throws IOException {
    long have = Files.exists(temporary) ? Files.size(temporary) : 0;
    ReadSnapshotFileRequest request =
        ReadSnapshotFileRequest.newBuilder()
            .setClusterId(clusterKey.get())
            .setFileName(fileName)
            .setOffset(have)
            .build();
    try (FileChannel file =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.APPEND)) {
      channels.redial(peer.getClientAddress());
      Iterator<ReadSnapshotFileResponse> chunks =
          NodeGrpc.newBlockingStub(channels.to(peer.getClientAddress())).readSnapshotFile(request);
      while (chunks.hasNext()) {
        if (closing.getAsBoolean()) {
          throw new IOException("this node is shutting down");
        }
        ByteBuffer data = chunks.next().getData().asReadOnlyByteBuffer();
        while (data.hasRemaining()) {
          file.write(data);
        }
      }
    } catch (RuntimeException e) {
      throw new IOException(
          "cannot fetch " + fileName + " from " + peer.getNodeId() + ": " + e.getMessage(), e);
    }
  }
}
