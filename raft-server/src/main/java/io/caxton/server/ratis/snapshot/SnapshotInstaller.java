package io.caxton.server.ratis.snapshot;

import io.caxton.server.consensus.LogPosition;
import io.caxton.server.consensus.Replicated;
import io.caxton.server.consensus.Replicated.SnapshotFile;
import io.caxton.server.consensus.SnapshotFetcher;
import io.caxton.server.error.StartException;
import io.caxton.server.ratis.disk.LogFiles;
import io.caxton.server.ratis.disk.ShelvedManifest;
import io.caxton.server.ratis.peer.AppendOrder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps three things in step: the snapshots the engine has, the manifests Ratis knows, and the
 * position of the loaded state. Ratis replays the log from the manifest it knows, so that one must
 * always be the loaded one.
 */
public final class SnapshotInstaller {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);
  private static final long RETRY_MILLIS = 250;

  private final Replicated replicated;
  private final SnapshotFetcher fetcher;
  private final SnapshotShelf shelf;
  private final AppendOrder appends;
  private volatile boolean closing;

  /** Ratis counts this snapshot as ours, the state does not have it yet; else null. */
  private volatile ShelvedManifest owed;

  private final AtomicLong installed = new AtomicLong();
  private final InstallPause pause = new InstallPause(System::nanoTime);

  /** The state has all up to here, though Ratis counts from an older snapshot. */
  private volatile long coveredIndex = -1;

  public SnapshotInstaller(
      Replicated replicated, SnapshotFetcher fetcher, SnapshotShelf shelf, AppendOrder appends) {
    this.replicated = replicated;
    this.fetcher = fetcher;
    this.shelf = shelf;
    this.appends = appends;
  }

  public SnapshotShelf shelf() {
    return shelf;
  }

  /** SnapshotInstaller installed from another node since the start. */
  public long installed() {
    return installed.get();
  }

  public boolean isOwed() {
    return owed != null;
  }

  public void close() {
    closing = true;
  }

  /**
   * At start; answers from where Ratis replays the log. A manifest above the loaded state is a
   * snapshot that was damaged since: then the log must reach back to the loaded state. Or it is an
   * install that was cut short before the snapshot itself was fetched: this node counts as having
   * it, as it did before the crash, and owes it to its state.
   */
  public LogPosition load(LogFiles log) throws IOException {
    LogPosition restored = replicated.restore();
    List<ShelvedManifest> manifests = shelf.manifests();
    if (!manifests.isEmpty() && manifests.getFirst().at().compareTo(restored) > 0) {
      ShelvedManifest above = manifests.getFirst();
      LOG.warn(
          "this node restored its state at {}, but it previously had a newer snapshot at {}",
          restored,
          above.at());
      if (!log.fallsBackTo(restored, above)) {
        log.requireReachesBackTo(above.at().index() + 1);
        owed = above;
        shelf.offer(Optional.of(above));
        return above.at();
      }
    }
    log.requireReachesBackTo(restored.index() + 1);
    shelf.dropAbove(restored);
    shelf.offer(manifestOf(restored));
    return restored;
  }

  /** Before anything is applied: brings what is owed to the state, as nearly never anything is. */
  public void settle() throws IOException {
    if (owed == null) {
      return;
    }
    synchronized (this) {
      if (owed != null) {
        coveredIndex = bring().index();
        owed = null;
      }
    }
  }

  /** Whether the state has this entry from a later snapshot than the one that was owed. */
  public boolean covers(long index) {
    return index <= coveredIndex;
  }

  /**
   * Just before Ratis replaces its snapshot directory by what arrived, under the division's lock.
   *
   * @throws IllegalStateException if that must not happen now; the leader offers it again
   */
  public void prepare(RaftLog log) throws IOException {
    if (!pause.isOver()) {
      throw new IllegalStateException("an earlier snapshot is still being installed");
    }
    Optional<LogPosition> arriving = shelf.arriving();
    if (arriving.isPresent() && !InstallGate.isOpen(log, arriving.get())) {
      throw new IllegalStateException("the log is not ready for the snapshot that arrived");
    }
    shelf.hold();
  }

  /** After Ratis installed a manifest: brings the snapshot itself, however long it takes. */
  public LogPosition reload(RaftServer.Division division) throws IOException {
    shelf.release();
    LogPosition position;
    synchronized (this) {
      position = reloadAlone();
    }
    appends.between(() -> advanceLog(division, position));
    pause.begin();
    return position;
  }

  private static Void advanceLog(RaftServer.Division division, LogPosition position) {
    // A later snapshot than the one Ratis shipped may have been fetched: a log that ends before it
    // must go on behind it. One that has grown past it meanwhile must not be told, for Ratis would
    // drop the writes that wait and then find a gap.
    synchronized (division) {
      RaftLog log = division.getRaftLog();
      if (log.getNextIndex() <= position.index()) {
        log.onSnapshotInstalled(position.index());
      }
    }
    return null;
  }

  private LogPosition reloadAlone() throws IOException {
    if (shelf.manifests().isEmpty()) {
      throw new IOException("an installed snapshot left no manifest");
    }
    LogPosition restored = bring();
    shelf.offer(manifestOf(restored));
    owed = null;
    return restored;
  }

  /**
   * However long it takes, under this lock: two at once would write the same files. Each try looks
   * for the newest manifest again: Ratis may install another one meanwhile, and the one before is
   * gone then.
   */
  private LogPosition bring() throws IOException {
    while (!closing) {
      Optional<LogPosition> restored = fetchNewest();
      if (restored.isPresent()) {
        installed.incrementAndGet();
        LOG.info("installed the snapshot at {}", restored.get());
        return restored.get();
      }
      pause();
    }
    throw new IOException("the node shut down while installing a snapshot");
  }

  /** Copies the engine's newest snapshot to Ratis's directory; empty if it is there already. */
  Optional<ShelvedManifest> publishNewest() throws IOException {
    Optional<SnapshotFile> newest = replicated.newestSnapshot();
    if (owed != null) {
      return Optional.empty();
    }
    LogPosition offered = shelf.offered().map(ShelvedManifest::at).orElse(LogPosition.NONE);
    if (newest.isEmpty() || newest.get().at().compareTo(offered) <= 0) {
      return Optional.empty();
    }
    return shelf.publish(newest.get());
  }

  private Optional<LogPosition> fetchNewest() {
    try {
      List<ShelvedManifest> manifests = shelf.manifests();
      if (manifests.isEmpty()) {
        throw new IOException("the snapshot to install has no manifest");
      }
      ShelvedManifest wanted = manifests.getFirst();
      LOG.info("installing the snapshot at {}", wanted.at());
      fetcher.fetch(wanted.at(), wanted.file());
      LogPosition restored = replicated.restore();
      if (restored.compareTo(wanted.at()) >= 0) {
        return Optional.of(restored);
      }
      LOG.warn("fetched the snapshot at {}, but {} was restored", wanted.at(), restored);
    } catch (IOException | IllegalStateException | StartException e) {
      // The last: a damaged file that all snapshots here share. The next try fetches it.
      LOG.warn("could not fetch the snapshot: {}", e.toString());
    }
    return Optional.empty();
  }

  /** Ratis's copy of the manifest of the loaded state. */
  private Optional<ShelvedManifest> manifestOf(LogPosition loaded) throws IOException {
    if (loaded.equals(LogPosition.NONE)) {
      return Optional.empty();
    }
    for (ShelvedManifest manifest : shelf.manifests()) {
      if (manifest.at().equals(loaded)) {
        return Optional.of(manifest);
      }
    }
    SnapshotFile newest =
        replicated
            .newestSnapshot()
            .filter(snapshot -> snapshot.at().equals(loaded))
            .orElseThrow(
                () ->
                    new IOException(
                        "the state was restored to "
                            + loaded
                            + ", but no snapshot exists at that log position"));
    return Optional.of(
        shelf
            .publish(newest)
            .orElseThrow(() -> new IOException("another snapshot is being installed")));
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while fetching a snapshot", e);
    }
  }
}
