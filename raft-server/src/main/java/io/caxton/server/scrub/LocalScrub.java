package io.caxton.server.scrub;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.engine.Compactor;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.Snapshots;
import io.caxton.server.error.Timer;
import io.caxton.server.peer.PeerSnapshots;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.v1.NodeScrub;
import io.caxton.v1.NodeScrub.Stage;
import io.caxton.v1.ScrubState;
import io.caxton.v1.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this node through a scrub. Each step is derived from the state and the files, so a restart
 * or the installation of another node's snapshot needs no special handling.
 */
public final class LocalScrub implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalScrub.class);
  private static final long STEP_MILLIS = 500;
  private static final int STEPS_PER_RETRY = 60;

  private final Engine engine;
  private final SnapshotStore store;
  private final Consensus consensus;
  private final PeerSnapshots fetches;
  private final Path partitionJournal;
  private final CleanMark mark;
  private final BooleanSupplier ready;
  private final ScheduledExecutorService timer = new Timer("caxton-local-scrub");

  private volatile long requestedPosition;
  private volatile Optional<NodeScrub> progress = Optional.empty();

  /**
   * The scrubbed snapshot through which the log is being purged. Used only by the timer's thread.
   */
  private SnapshotManifest target = SnapshotManifest.getDefaultInstance();

  private int failedSteps;

  public LocalScrub(
      Engine engine,
      SnapshotStore store,
      Consensus consensus,
      PeerSnapshots fetches,
      Path partitionJournal,
      Path markFile,
      BooleanSupplier ready) {
    this.engine = engine;
    this.store = store;
    this.consensus = consensus;
    this.fetches = fetches;
    this.partitionJournal = partitionJournal;
    this.mark = new CleanMark(markFile);
    this.ready = ready;
  }

  public void start() {
    timer.scheduleWithFixedDelay(this::look, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Empty if this node knows of no scrub. Any thread. */
  public Optional<NodeScrub> progress() {
    return progress.map(last -> last.toBuilder().setCleanPosition(cleanPosition()).build());
  }

  /** That of the latest scrub, or 0. It takes no lock, and lags by one step. */
  public long requestedPosition() {
    return requestedPosition;
  }

  /** Falls again if this node fetches files from a node that is not clean yet. */
  private long cleanPosition() {
    return Math.min(
        mark.position(),
        Math.min(store.scrubbedPosition(Integer.MAX_VALUE), store.fetchedScrubPosition()));
  }

  private void look() {
    try {
      ScrubState scrub = engine.live().scrub();
      requestedPosition = scrub.getRequestedPosition();
      if (scrub.getRequestedPosition() > 0) {
        progress = Optional.of(step(scrub).build());
      }
    } catch (IOException | ExecutionException | RuntimeException e) {
      progress = Optional.of(stage(Stage.STAGE_DELETING).setObstacle(e.toString()).build());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private NodeScrub.Builder step(ScrubState scrub)
      throws IOException, ExecutionException, InterruptedException {
    long clean = cleanPosition();
    if (clean < mark.position()) {
      mark.set(clean);
    }
    if (!ready.getAsBoolean()) {
      return stage(Stage.STAGE_CATCHING_UP);
    }
    if (clean >= scrub.getPreparedPosition()) {
      return stage(
          clean >= scrub.getRequestedPosition() ? Stage.STAGE_CLEAN : Stage.STAGE_PREPARING);
    }
    SnapshotManifest newest = store.newest().orElse(SnapshotManifest.getDefaultInstance());
    if (target.getScrubbedPosition() <= clean
        || target.getScrubbedPosition() > newest.getScrubbedPosition()) {
      target = newest;
    }
    return target.getScrubbedPosition() <= clean ? rewrite(newest) : delete();
  }

  /** One snapshot lets the compactor begin, and another records that it has finished. */
  private NodeScrub.Builder rewrite(SnapshotManifest newest) {
    Compactor.Rewrite rewrite = engine.compactor().rewrite();
    boolean needsSnapshot =
        rewrite.needsSnapshot()
            || newest.getHeader().getScrub().getPreparedPosition() <= newest.getScrubbedPosition()
            || engine.live().scrubbedPosition() > newest.getScrubbedPosition();
    return (needsSnapshot
            ? snapshot(Stage.STAGE_REWRITING)
            : stage(Stage.STAGE_REWRITING).setObstacle(rewrite.obstacle()))
        .setRemainingBytes(rewrite.remainingBytes());
  }

  private NodeScrub.Builder delete() throws IOException, ExecutionException, InterruptedException {
    long position = target.getScrubbedPosition();
    Consensus.Purge log = consensus.purgeThrough(target.getIndex());
    if (log == Consensus.Purge.NEEDS_FULL_SEGMENT) {
      return stage(Stage.STAGE_CLOSING_LOG);
    }
    if (log == Consensus.Purge.NEEDS_SNAPSHOTS
        || store.scrubbedPosition(Snapshots.KEPT) < position) {
      return snapshot(Stage.STAGE_DELETING);
    }
    store.retain(Snapshots.KEPT);
    if (store.scrubbedPosition(Integer.MAX_VALUE) < position) {
      return stage(Stage.STAGE_DELETING)
          .setObstacle("an older snapshot is still kept for a backup or for another node");
    }
    if (partitionJournal.toFile().length() > 0) {
      return stage(Stage.STAGE_DELETING)
          .setObstacle("it still has writes that it buffered during a network partition");
    }
    engine
        .compactor()
        .runExclusively(
            () -> {
              fetches.deleteLeftovers(Snapshots.KEPT);
              return null;
            });
    mark.set(position);
    LOG.info("scrub complete: no file has data that was deleted before position {}", position);
    return stage(Stage.STAGE_DELETING);
  }

  private NodeScrub.Builder snapshot(Stage stage) {
    // A failing snapshot may fill the disk that the log needs.
    if (engine.snapshotFailures().last().isEmpty() || ++failedSteps % STEPS_PER_RETRY == 0) {
      engine.snapshotIfAdvanced();
    }
    return stage(stage).setObstacle(engine.snapshotFailures().last().orElse(""));
  }

  private static NodeScrub.Builder stage(Stage stage) {
    return NodeScrub.newBuilder().setStage(stage);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
