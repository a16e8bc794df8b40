package io.caxton.server.engine;

import io.caxton.server.consensus.LogPosition;
import io.caxton.server.consensus.Proposal;
import io.caxton.server.consensus.Replicated;
import io.caxton.server.consensus.Replicated.SnapshotFile;
import io.caxton.server.propose.Batch;
import io.caxton.state.StateMachine;
import io.caxton.state.access.AccessView;
import io.caxton.state.body.BodyReader;
import io.caxton.state.feed.Feed;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.ResultSink;
import io.caxton.state.snapshot.HeldSnapshot;
import io.caxton.state.snapshot.Pin;
import io.caxton.state.view.State;
import io.caxton.v1.Record;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where log and state meet on this node. The state machine is touched under one lock, by the apply
 * thread and, for freezing a view, by readers.
 */
public final class Engine implements Replicated {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
  private static final ResultSink NOBODY = (index, result) -> {};

  private final ReentrantLock stateLock;
  private final Snapshots snapshots;
  private final Views views;
  private final LiveState live;
  private Leadership leadership;
  private Runnable onApplied = () -> {};
  private TakenDigests digests = new TakenDigests(Runnable::run, position -> {});

  // Guarded by stateLock.
  private StateMachine machine;
  private LogPosition applied = LogPosition.NONE;
  // The last record in the state; the log may have passed entries since that are no records.
  private LogPosition stateAt = LogPosition.NONE;
  private final Condition noDoubt;
  private boolean closed;

  // Written under stateLock, read anywhere.
  private volatile int featureLevel = FeatureLevel.FIRST;
  private volatile boolean inDoubt;
  private volatile long position;
  private volatile Feed feed;
  private volatile BodyReader bodies;
  private volatile AccessView access = AccessView.EMPTY;

  /**
   * @param stateLock held by whoever touches the state machine; the snapshots' too
   */
  public Engine(Limits limits, Snapshots snapshots, Executor replies, ReentrantLock stateLock) {
    this.stateLock = stateLock;
    this.noDoubt = stateLock.newCondition();
    this.machine = new StateMachine(limits);
    this.feed = machine.feed();
    this.bodies = machine.bodies();
    this.snapshots = snapshots;
    snapshots.replaced(machine);
    this.views = new Views(stateLock, () -> machine.freeze(), replies);
    this.live = new LiveState(stateLock, () -> machine);
  }

  /** Completes the circle of construction; before consensus starts. */
  public void connect(
      Leadership toBeginAndEnd, Runnable onAppliedRecord, TakenDigests takenDigests) {
    leadership = toBeginAndEnd;
    digests = takenDigests;
    onApplied = onAppliedRecord;
  }

  public Views views() {
    return views;
  }

  public LiveState live() {
    return live;
  }

  /** Identities and tokens, as this node has applied them. Takes no lock. */
  public AccessView access() {
    return access;
  }

  public Feed feed() {
    return feed;
  }

  /** Contents as they are now, for what was applied before; no view is frozen for it. */
  public BodyReader bodies() {
    return bodies;
  }

  public long position() {
    return position;
  }

  /** Of the replicated state, as this node has applied it. */
  public int featureLevel() {
    return featureLevel;
  }

  @Override
  public LogPosition restore() {
    Optional<Snapshots.Loaded> loaded = snapshots.loadNewest();
    if (loaded.isEmpty()) {
      return LogPosition.NONE;
    }
    stateLock.lock();
    try {
      if (loaded.get().at().compareTo(stateAt) > 0) {
        take(loaded.get(), loaded.get().at());
      }
      return applied;
    } finally {
      stateLock.unlock();
    }
  }

  private void take(Snapshots.Loaded loaded, LogPosition appliedAt) {
    machine = loaded.machine();
    stateAt = loaded.at();
    snapshots.replaced(machine);
    digests.forget();
    feed = machine.feed();
    bodies = machine.bodies();
    applied = appliedAt;
    showTime();
    views.replaced(applied);
  }

  /** The state was found to be wrong: nothing is applied until it is replaced. False if known. */
  public boolean doubt() {
    stateLock.lock();
    try {
      boolean first = !inDoubt;
      inDoubt = true;
      snapshots.compactor().suspend();
      return first;
    } finally {
      stateLock.unlock();
    }
  }

  /** While true nobody may be shown the state. */
  public boolean inDoubt() {
    return inDoubt;
  }

  /** Waits until nothing changes or writes the doubtful state; where in the log it stands. */
  public LogPosition awaitStill() throws InterruptedException {
    snapshots.awaitWritten();
    stateLock.lock();
    try {
      return stateAt;
    } finally {
      stateLock.unlock();
    }
  }

  /** Takes the newest snapshot in place of the doubtful state; false if it is an older one. */
  public boolean replace() {
    Optional<Snapshots.Loaded> loaded = snapshots.loadNewest();
    stateLock.lock();
    try {
      if (loaded.isEmpty() || loaded.get().at().compareTo(stateAt) < 0) {
        return false;
      }
      // The log goes on from where it is.
      LogPosition at = loaded.get().at();
      take(loaded.get(), at.compareTo(applied) > 0 ? at : applied);
      inDoubt = false;
      noDoubt.signalAll();
      return true;
    } finally {
      stateLock.unlock();
    }
  }

  /** Lets an apply thread go that waits for a whole state. */
  public void close() {
    stateLock.lock();
    try {
      closed = true;
      noDoubt.signalAll();
    } finally {
      stateLock.unlock();
    }
  }

  private void awaitNoDoubt() {
    while (inDoubt) {
      if (closed) {
        throw new IllegalStateException("the node stopped before its diverged state was replaced");
      }
      noDoubt.awaitUninterruptibly();
    }
  }

  /** Whether changed rows fill the heap faster than snapshots write them. */
  public boolean isSnapshotBehind() {
    return snapshots.isBehind();
  }

  @Override
  public void apply(LogPosition at, Record record, Optional<Proposal> proposal) {
    ResultSink sink = proposal.isPresent() ? (Batch) proposal.get() : NOBODY;
    snapshots.awaitRoom();
    stateLock.lock();
    try {
      long beganNanos = System.nanoTime();
      long before = applyWhole(at, record, sink);
      if (before < 0) {
        // Another node's snapshot had it already.
        proposal.ifPresent(lost -> ((Batch) lost).lose());
        return;
      }
      stateAt = at;
      applied = at;
      digests.applied(record, before, machine);
      showTime();
      views.wrote(record.getSerializedSize(), machine.unsavedBytes());
      views.applied(at);
      if (snapshots.isDue(record, System.nanoTime() - beganNanos, machine.unsavedBytes())
          && !inDoubt) {
        snapshots.begin(at, machine);
      }
    } finally {
      stateLock.unlock();
    }
    onApplied.run();
  }

  /**
   * Returns the position before it, or -1 if the state has the record. Where a row turns out
   * damaged on disk, half a record may be applied: the state of another node takes this one's place
   * first.
   */
  private long applyWhole(LogPosition at, Record record, ResultSink sink) {
    while (true) {
      awaitNoDoubt();
      if (at.compareTo(stateAt) <= 0) {
        return -1;
      }
      long before = machine.position();
      try {
        machine.apply(record, sink);
        return before;
      } catch (UncheckedIOException damaged) {
        if (!inDoubt) {
          throw damaged;
        }
        LOG.error(
            "a log record could not be applied while this node's state is awaiting "
                + "replacement",
            damaged);
      }
    }
  }

  @Override
  public void passed(LogPosition at) {
    stateLock.lock();
    try {
      if (at.compareTo(applied) > 0) {
        applied = at;
      }
      views.applied(applied);
    } finally {
      stateLock.unlock();
    }
  }

  public SnapshotFailures snapshotFailures() {
    return snapshots.failures();
  }

  /** To be called every second. Returns whether further snapshots would release disk space. */
  public boolean maintainFiles() {
    stateLock.lock();
    try {
      if (inDoubt || !snapshots.isCaughtUp()) {
        return false;
      }
      views.dropOutdated();
      return snapshots.maintain(applied, machine);
    } finally {
      stateLock.unlock();
    }
  }

  /** Begins a snapshot if the log has advanced since the newest one. */
  public void snapshotIfAdvanced() {
    stateLock.lock();
    try {
      if (!inDoubt
          && snapshots.newest().map(file -> file.at().index() < applied.index()).orElse(true)) {
        snapshots.begin(applied, machine);
      }
    } finally {
      stateLock.unlock();
    }
  }

  public Compactor compactor() {
    return snapshots.compactor();
  }

  public FileUsage fileUsage() {
    return snapshots.usage();
  }

  /**
   * For reading a frozen view for longer than a few seconds, while compaction deletes its files.
   */
  public Pin keepFilesOpen() {
    return snapshots.keepFilesOpen();
  }

  /** A state, and the snapshot of it. */
  public record Saved(State state, HeldSnapshot snapshot) {}

  /** Writes the state as it is now; empty if that failed, or another snapshot came between. */
  public Optional<Saved> save() throws InterruptedException {
    snapshots.awaitWritten();
    State state;
    Optional<HeldSnapshot> had;
    stateLock.lock();
    try {
      state = machine.freeze();
      had = snapshots.hold(state.position());
      if (had.isEmpty() && !inDoubt) {
        snapshots.begin(applied, machine);
      }
    } finally {
      stateLock.unlock();
    }
    if (had.isEmpty()) {
      snapshots.awaitWritten();
    }
    return had.or(() -> snapshots.hold(state.position())).map(held -> new Saved(state, held));
  }

  /** This node serves for the first time since its start. */
  public void caughtUp() {
    snapshots.caughtUp();
  }

  private void showTime() {
    position = machine.position();
    featureLevel = machine.featureLevel();
    access = machine.access();
    try {
      live.applied(machine);
    } catch (UncheckedIOException damaged) {
      if (!inDoubt) {
        throw damaged;
      }
    }
  }

  @Override
  public void leaderReady(long term) {
    live.tookOver();
    leadership.begin(term);
  }

  @Override
  public void notLeader(long term) {
    leadership.end(term);
  }

  @Override
  public Optional<SnapshotFile> newestSnapshot() {
    return snapshots.newest();
  }

  @Override
  public void beginSnapshot() {
    stateLock.lock();
    try {
      snapshots.begin(applied, machine);
    } finally {
      stateLock.unlock();
    }
  }
}
