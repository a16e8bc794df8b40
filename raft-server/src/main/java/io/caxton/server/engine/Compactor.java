package io.caxton.server.engine;

import io.caxton.server.storage.FreeSpace;
import io.caxton.state.StateMachine;
import io.caxton.state.body.FrozenBodies;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites table and body files in the background, and closes the files that snapshots have
 * deleted.
 */
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** How long a read of a frozen view can still use a deleted file. */
  private static final Duration GRACE = Duration.ofSeconds(20);

  private static final Duration LOW_DISK_GRACE = Duration.ofSeconds(2);

  /** Writing a file needs heap for each row, so a smaller heap than this limits the file's size. */
  private static final long SMALL_HEAP_BYTES = 768L << 20;

  private final SnapshotStore store;
  private final Executor worker;
  private final Pacer pacer;
  private final FreeSpace disk;
  private final ReentrantLock stateLock;
  private final AtomicBoolean running = new AtomicBoolean();
  private final AtomicLong compactions = new AtomicLong();

  // Guarded by the state lock. Null while no state can be trusted.
  private StateMachine machine;
  private ScrubPlan scrub;

  private volatile Rewrite rewrite = new Rewrite(0, false, "");

  /** How far a scrub has rewritten the files, and what it waits for. */
  public record Rewrite(long remainingBytes, boolean needsSnapshot, String obstacle) {}

  private volatile long retryAtNanos = System.nanoTime();

  // Guarded by the state lock.
  private long plannedPosition = Long.MAX_VALUE;
  private long idleNanos = System.nanoTime();

  /**
   * @param worker one background thread
   */
  public Compactor(
      SnapshotStore store, Executor worker, Pacer pacer, FreeSpace disk, ReentrantLock stateLock) {
    this.store = store;
    this.worker = worker;
    this.pacer = pacer;
    this.disk = disk;
    this.stateLock = stateLock;
  }

  /** Switches to another state; under the state lock. */
  void use(StateMachine current) {
    machine = current;
    scrub = new ScrubPlan(current);
    store.forgetMerged();
  }

  /** Leaves a state alone that is about to be replaced; under the state lock. */
  void suspend() {
    machine = null;
  }

  /** The table files written since this node started. */
  public long compactions() {
    return compactions.get();
  }

  public Rewrite rewrite() {
    return rewrite;
  }

  /** Runs the work while no compaction is running, and waits for it. */
  public void runExclusively(Callable<?> work) throws InterruptedException, ExecutionException {
    FutureTask<?> task = new FutureTask<>(work);
    worker.execute(task);
    task.get();
  }

  boolean isDiskScarce() {
    return !disk.hasRoom();
  }

  /** Starts compacting unless that is already in progress. Does not wait. */
  void wake() {
    if (running.compareAndSet(false, true)) {
      try {
        worker.execute(this::run);
      } catch (RejectedExecutionException closing) {
        LOG.debug("skipping compaction because the node is shutting down");
      }
    }
  }

  private void run() {
    try {
      do {
        // Only between steps, because a step may still read a file whose rows were all deleted.
        store.openFiles().closeDeleted(System.nanoTime(), isDiskScarce() ? LOW_DISK_GRACE : GRACE);
      } while (System.nanoTime() - retryAtNanos >= 0 && step());
    } catch (IOException | UncheckedIOException e) {
      retryAtNanos = System.nanoTime() + RETRY_NANOS;
      rewrite = new Rewrite(rewrite.remainingBytes(), false, "compaction failed: " + e);
      LOG.warn(
          "compaction failed and will be retried; the existing files stay in use: {}",
          e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      running.set(false);
    }
  }

  /** Returns whether there may be more to do. */
  private boolean step() throws IOException, InterruptedException {
    disk.look();
    long bytesMax = fileBytesMax();
    StateMachine state;
    List<PackPart> plan;
    FrozenBodies bodies;
    stateLock.lock();
    try {
      state = machine;
      if (state == null) {
        return false;
      }
      plan = unlessDraining(state.planCompaction(bytesMax), state.position());
      bodies = state.freezeBodyRuns();
    } finally {
      stateLock.unlock();
    }
    if (!plan.isEmpty()) {
      compact(state, plan);
      disk.look();
    }
    mergeBodies(state, bodies);
    return scrubStep() || !plan.isEmpty();
  }

  private long fileBytesMax() {
    long heapBytes = Runtime.getRuntime().maxMemory();
    return Math.min(
        disk.spareBytes(), heapBytes < SMALL_HEAP_BYTES ? heapBytes / 2 : Long.MAX_VALUE);
  }

  /** Rewrites one pack, or all body files, for a scrub. Returns whether it did. */
  private boolean scrubStep() throws IOException, InterruptedException {
    StateMachine state;
    List<PackPart> pack;
    FrozenBodies bodies;
    long bytes;
    long bodyBytes;
    stateLock.lock();
    try {
      state = machine;
      bytes = state == null ? 0 : scrub.update();
      if (bytes == 0) {
        rewrite = new Rewrite(0, false, "");
        return false;
      }
      pack = scrub.nextPack(fileBytesMax());
      bodyBytes = scrub.bodyBytes();
      bodies = state.freezeBodyRuns();
    } finally {
      stateLock.unlock();
    }
    if (pack.isEmpty()
        && (bodyBytes == 0 || Math.min(bodyBytes, bodies.liveBytes()) > disk.spareBytes())) {
      rewrite =
          new Rewrite(
              bytes,
              false,
              "its disk has no space for the copy of a file; free some space, or raise a heap below"
                  + " 768 MiB");
      return false;
    }
    boolean needsSnapshot = pack.isEmpty() && !areListed(bodies);
    rewrite = new Rewrite(bytes, needsSnapshot, "");
    if (!pack.isEmpty()) {
      compact(state, pack);
    } else if (!needsSnapshot) {
      SnapshotStore.MergedBodies merged = store.rewriteBodies(bodies, pacer);
      install(
          state,
          () -> {
            state.bodiesMerged(merged.inputs(), merged.output());
            scrub.bodiesRewritten();
          });
    }
    return !needsSnapshot;
  }

  /**
   * A merged file is kept until a snapshot lists it, so it must not be merged again before that.
   */
  private boolean areListed(FrozenBodies bodies) {
    return bodies.runs().stream().allMatch(run -> store.runFile(run.run().getName()).isPresent());
  }

  /**
   * A busy queue empties its oldest segment within seconds, so copying the rest of it would be
   * wasted.
   */
  private List<PackPart> unlessDraining(List<PackPart> plan, long position) {
    boolean busy = position > plannedPosition;
    plannedPosition = position;
    if (plan.isEmpty()) {
      idleNanos = System.nanoTime();
    }
    boolean postpone =
        busy
            && !isDiskScarce()
            && System.nanoTime() - idleNanos < DRAIN_NANOS
            && plan.stream().allMatch(part -> part.sources().size() <= 2);
    return postpone ? List.of() : plan;
  }

  private void compact(StateMachine state, List<PackPart> plan)
      throws IOException, InterruptedException {
    List<PackSection> sections = store.compact(plan, pacer);
    install(state, () -> state.compacted(plan, sections));
    compactions.incrementAndGet();
    SnapshotRun file = sections.getFirst().file().run();
    LOG.info(
        "compacted {} rows into {} ({} bytes)",
        file.getEntries(),
        file.getName(),
        file.getLengthBytes());
  }

  private void mergeBodies(StateMachine state, FrozenBodies bodies)
      throws IOException, InterruptedException {
    if (areListed(bodies)) {
      store
          .mergeBodies(bodies, disk.spareBytes(), pacer)
          .ifPresent(
              merged -> install(state, () -> state.bodiesMerged(merged.inputs(), merged.output())));
    }
  }

  private void install(StateMachine state, Runnable switchFiles) {
    stateLock.lock();
    try {
      if (state == machine) {
        switchFiles.run();
      } else {
        // Only this thread compacts, so the new state has no compacted file yet.
        store.forgetMerged();
      }
    } finally {
      stateLock.unlock();
    }
  }
}
