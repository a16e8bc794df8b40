package io.caxton.server.engine;

import io.caxton.server.consensus.LogPosition;
import io.caxton.server.consensus.Replicated.SnapshotFile;
import io.caxton.server.error.StartException;
import io.caxton.state.StateLoader;
import io.caxton.state.StateMachine;
import io.caxton.state.limit.Limits;
import io.caxton.state.pack.PackSection;
import io.caxton.state.snapshot.HeldSnapshot;
import io.caxton.state.snapshot.Pin;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.Whole;
import io.caxton.state.snapshot.run.Damage;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.snapshot.run.SpillFiles;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.Record;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of this node: the state is frozen under the state lock in no time and written in the
 * background. At most one is under way; one that fails is tried again after more log.
 */
public final class Snapshots {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  public static final int KEPT = 2;

  /** Bodies that no snapshot has are on the heap: also a start must not gather many of them. */
  private static final int BODY_FACTOR = 2;

  private static final long ROOM_LOOK_MILLIS = 5;

  /** Less obsolete data than this does not justify a snapshot. */
  private static final long OBSOLETE_BYTES_MIN = 1 << 20;

  private static final Duration RECLAIM_INTERVAL = Duration.ofSeconds(10);
  private static final Duration LOW_DISK_RECLAIM_INTERVAL = Duration.ofSeconds(1);

  /** A state read from a snapshot, and where in the log it stands. */
  record Loaded(LogPosition at, StateMachine machine) {}

  private final SnapshotStore store;
  private final Limits limits;
  private final Executor writer;
  private final Compactor compactor;
  private final Pacer pacer;
  private final long logBytesMax;
  private final BodyMemory bodyMemory;
  private final Runnable onDurable;
  private final ReentrantLock stateLock;

  // Guarded by the engine's state lock.
  private final UnsavedLog log;
  private final SpillFiles spill;

  private volatile boolean underWay;
  private volatile LogPosition writtenAt = LogPosition.NONE;
  private volatile FileUsage usage = FileUsage.NONE;

  /** Of the newest one's runs. */
  private volatile long snapshotBytes;

  /** The wall time of the state in the newest one; 0 if there is none. */
  private volatile long snapshotWallMillis;

  private final SnapshotFailures failures = new SnapshotFailures();

  /** Before that a start replays the log: a snapshot meanwhile only makes the start longer. */
  private volatile boolean caughtUp;

  /**
   * @param writer one background thread
   * @param pacer of what nothing waits for
   * @param logBytesMax a snapshot is due after so many bytes of records
   * @param onDurable a newer snapshot is durable
   * @param stateLock the engine's
   */
  public Snapshots(
      SnapshotStore store,
      Limits limits,
      Executor writer,
      Compactor compactor,
      Pacer pacer,
      long logBytesMax,
      BodyMemory bodyMemory,
      Runnable onDurable,
      ReentrantLock stateLock) {
    this.store = store;
    this.limits = limits;
    this.writer = writer;
    this.compactor = compactor;
    this.pacer = pacer;
    this.logBytesMax = logBytesMax;
    this.log = new UnsavedLog(logBytesMax, System::nanoTime, new Random());
    this.bodyMemory = bodyMemory;
    this.spill = store.newSpillFiles(bodyMemory::refusedFromBytes);
    this.onDurable = onDurable;
    this.stateLock = stateLock;
  }

  boolean isBehind() {
    return bodyMemory.hurries();
  }

  Optional<SnapshotFile> newest() {
    return store.newest().map(m -> new SnapshotFile(at(m), store.file(m)));
  }

  /**
   * Loads the newest snapshot of which every byte is as written. A damaged newer one is reported;
   * the log after the older one is still there, since it is purged only up to a snapshot that two
   * followed.
   */
  Optional<Loaded> loadNewest() {
    store.newest().ifPresent(Snapshots::warnIfLarge);
    try {
      Whole<StateLoader> whole = store.loadNewestWhole(() -> new StateLoader(limits));
      whole.damaged().forEach(damage -> LOG.error("a snapshot is corrupt: {}", damage));
      if (whole.newest().isEmpty() && !whole.damaged().isEmpty()) {
        throw new StartException(
            "this node has lost its state because all its snapshots are corrupt: "
                + whole.damaged()
                + ". Start it with a new node id, an empty data directory and --join, then add "
                + "it with 'caxton cluster add'. If no other node has the state, restore a backup");
      }
      whole.newest().ifPresent(sink -> count(sink.manifest()));
      return whole.newest().map(sink -> new Loaded(at(sink.manifest()), sink.machine()));
    } catch (IOException e) {
      throw new StartException("the snapshots cannot be read: " + e, e);
    }
  }

  /** Said before it is tried: a process that runs out of memory says nothing more. */
  private static void warnIfLarge(SnapshotManifest manifest) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    if (bytes(manifest) > heapBytes / 2) {
      LOG.warn(
          "the snapshot is {} MB and the heap is only {} MB. If this node fails with an"
              + " OutOfMemoryError, start it with a larger heap: CAXTON_SERVER_HEAP={}m",
          bytes(manifest) >> 20,
          heapBytes >> 20,
          heapBytes >> 19);
    }
  }

  /** Counts the record; under the state lock. */
  boolean isDue(Record record, long applyNanos, long bodyBytes) {
    log.add(record);
    log.applied(applyNanos);
    bodyMemory.set(bodyBytes);
    boolean due =
        (caughtUp ? log.isLong(snapshotBytes) : log.isVeryLong())
            || bodyBytes / BODY_FACTOR >= logBytesMax
            || bodyMemory.wantsSnapshot();
    return due && !underWay;
  }

  /**
   * Waits, without the state lock, while bodies fill their share of the heap and a snapshot is
   * about to make room: where one falls behind, a follower or a long replay.
   */
  void awaitRoom() {
    try {
      while (bodyMemory.isFull() && underWay) {
        Thread.sleep(ROOM_LOOK_MILLIS);
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits until none is being written. */
  void awaitWritten() throws InterruptedException {
    while (underWay) {
      Thread.sleep(ROOM_LOOK_MILLIS);
    }
  }

  private void pace(long bytes) throws InterruptedException {
    if (!bodyMemory.hurries()) {
      pacer.spent(bytes);
    }
  }

  /** The state was replaced by a loaded one; under the state lock. */
  void replaced(StateMachine machine) {
    writtenAt = LogPosition.NONE;
    compactor.use(machine);
    machine.spillTo(spill);
  }

  public Compactor compactor() {
    return compactor;
  }

  public FileUsage usage() {
    return usage;
  }

  Pin keepFilesOpen() {
    return store.openFiles().keepOpen()::run;
  }

  /** The start is over: from now on snapshots keep the log short. */
  void caughtUp() {
    caughtUp = true;
  }

  public boolean isCaughtUp() {
    return caughtUp;
  }

  /** Freezes the state and leaves the rest to the background; under the state lock. */
  void begin(LogPosition at, StateMachine machine) {
    if (underWay || at.equals(LogPosition.NONE)) {
      return;
    }
    if (at.equals(writtenAt) && newest().filter(file -> file.at().equals(at)).isPresent()) {
      // After a compaction, the same manifest name would list other files than a reader has pinned.
      writer.execute(onDurable);
      return;
    }
    underWay = true;
    log.clear();
    SnapshotView view = machine.freezeForSnapshot();
    spill.snapshotBegan();
    writer.execute(() -> write(at, view, machine));
  }

  private void write(LogPosition at, SnapshotView view, StateMachine machine) {
    long began = System.nanoTime();
    boolean durable = false;
    try {
      List<Damage> known = store.damaged();
      SnapshotManifest manifest = store.write(view.source(), at.term(), at.index(), this::pace);
      durable = true;
      writtenAt = at;
      failures.written();
      store.damaged().stream()
          .filter(damage -> !known.contains(damage))
          .forEach(
              damage ->
                  LOG.error("a corrupt snapshot file was replaced; check the disk: {}", damage));
      count(manifest);
      view.bodiesDurable(store.newBodies(manifest, view.bodies()));
      forgetPacked(view, machine, store.newSections(manifest, view.packs()));
      store.retain(KEPT);
      LOG.info(
          "snapshot at index {} (position {}) is durable after {} ms, in {} files",
          at.index(),
          manifest.getHeader().getPosition(),
          (System.nanoTime() - began) / 1_000_000,
          manifest.getRunsCount());
    } catch (InterruptedException | ClosedByInterruptException closing) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      failures.failed(e);
      LOG.error("a snapshot was not written; the older snapshots are kept: {}", e.toString());
    } finally {
      finish(durable, view, machine);
    }
  }

  private void forgetPacked(SnapshotView view, StateMachine machine, List<PackSection> sections) {
    stateLock.lock();
    try {
      machine.packed(view, sections);
      spill.snapshotInstalled();
    } catch (UncheckedIOException damaged) {
      LOG.error("rows in the new snapshot cannot be read", damaged);
    } catch (RuntimeException broken) {
      throw new AssertionError(
          "moving rows from memory to the snapshot failed, so the in-memory state can "
              + "no longer be trusted",
          broken);
    } finally {
      stateLock.unlock();
    }
  }

  private void finish(boolean durable, SnapshotView view, StateMachine machine) {
    stateLock.lock();
    try {
      if (!durable) {
        machine.snapshotFailed(view);
      }
      bodyMemory.set(machine.unsavedBytes());
      log.written();
    } finally {
      stateLock.unlock();
    }
    underWay = false;
    if (durable) {
      onDurable.run();
      compactor.wake();
    }
  }

  private void count(SnapshotManifest manifest) {
    snapshotBytes = bytes(manifest);
    snapshotWallMillis = manifest.getHeader().getWallMillis();
  }

  /** The wall time of the state in the newest one; 0 if there is none. */
  public long newestWallMillis() {
    return snapshotWallMillis;
  }

  public SnapshotFailures failures() {
    return failures;
  }

  Optional<HeldSnapshot> hold(long position) {
    return HeldSnapshot.at(store, position);
  }

  /**
   * Starts the work that no record triggers; every second, under the state lock. Returns whether
   * further snapshots would release disk space.
   */
  boolean maintain(LogPosition at, StateMachine machine) {
    compactor.wake();
    boolean rests = log.rests();
    bodyMemory.set(machine.unsavedBytes());
    usage = FileUsage.of(machine, store);
    // The file that a snapshot is just adding would look obsolete.
    boolean reclaims =
        !underWay && (usage.obsoleteBytes() >= OBSOLETE_BYTES_MIN || log.wastesDisk());
    Duration interval = compactor.isDiskScarce() ? LOW_DISK_RECLAIM_INTERVAL : RECLAIM_INTERVAL;
    if (rests
        || bodyMemory.wantsSnapshot()
        || (reclaims
            && log.isOlderThan(interval)
            && store.newest().map(newest -> newest.getIndex() < at.index()).orElse(true))) {
      begin(at, machine);
    }
    return reclaims;
  }

  /** Of its rows. */
  private static long bytes(SnapshotManifest manifest) {
    return manifest.getRunsList().stream().mapToLong(SnapshotRun::getLengthBytes).sum();
  }

  private static LogPosition at(SnapshotManifest manifest) {
    return new LogPosition(manifest.getTerm(), manifest.getIndex());
  }
}
