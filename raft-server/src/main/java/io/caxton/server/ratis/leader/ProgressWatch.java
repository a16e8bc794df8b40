package io.caxton.server.ratis.leader;

import io.caxton.server.consensus.Halt;
import io.caxton.server.error.Timer;
import io.caxton.server.ratis.submit.Submitter;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the leadership of a node that holds up the log. Ratis asks only whether a majority answers
 * heartbeats: a leader whose disk hangs, or that refuses every record, would stay one without end.
 *
 * <p>Its own thread takes no lock and touches no disk; what may wait is done on others.
 */
public final class ProgressWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressWatch.class);
  private static final long PERIOD_MILLIS = 100;

  /** A look that comes later than this tells of a process that stood still, not of its log. */
  private static final long ELAPSED_MILLIS_MAX = 2 * PERIOD_MILLIS;

  /** No disk that is worth leading with takes so long for an fsync. */
  private static final long PATIENCE_MILLIS_MIN = 2_000;

  private final RaftServer.Division division;
  private final BooleanSupplier lacksState;
  private final Submitter submitter;
  private final Transfers transfers;
  private final Halt halt;
  private final long silenceMillisMax;
  private final Stall stall;
  private final DiskLag diskLag = new DiskLag();
  private final LogThread logThread;
  private final AtomicLong handOvers = new AtomicLong();
  private final ScheduledExecutorService worker = new Timer("raft-progress");
  private long lookedNanos = System.nanoTime();

  /** The newest term in which this node led without its state. */
  private long unfitTerm = -1;

  public ProgressWatch(
      RaftServer.Division division,
      BooleanSupplier lacksState,
      Submitter submitter,
      Transfers transfers,
      int electionMillisMax,
      Halt halt) {
    this.division = division;
    this.lacksState = lacksState;
    this.submitter = submitter;
    this.transfers = transfers;
    this.halt = halt;
    this.silenceMillisMax = 2L * electionMillisMax;
    this.stall = new Stall(Math.max(PATIENCE_MILLIS_MIN, silenceMillisMax));
    this.logThread = new LogThread(division);
  }

  public ProgressWatch start() {
    worker.scheduleWithFixedDelay(this::look, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    return this;
  }

  /** How often this node gave leadership up, or tried to, because it was not fit to lead. */
  public long handOvers() {
    return handOvers.get();
  }

  private void look() {
    try {
      if (logThread.hasDied(division.getRaftLog().getFlushIndex())) {
        halt.halt("the thread that writes the Raft log has died", null);
      }
      long now = System.nanoTime();
      long elapsedMillis = Math.min(ELAPSED_MILLIS_MAX, (now - lookedNanos) / 1_000_000);
      lookedNanos = now;
      if (division.getInfo().isLeader()) {
        lookAtLeader(division.getInfo(), elapsedMillis);
      }
    } catch (RuntimeException betweenTwoRoles) {
      LOG.debug("could not check the Raft log's progress: {}", betweenTwoRoles.toString());
    }
  }

  private void lookAtLeader(DivisionInfo info, long elapsedMillis) {
    long committed = division.getRaftLog().getLastCommittedIndex();
    long term = info.getCurrentTerm();
    if (lacksState.getAsBoolean() && term != unfitTerm && haveAll(info)) {
      unfitTerm = term;
      giveUp(
          "this leader still has to fetch a snapshot, and other nodes have the complete" + " log");
    }
    long flushed = division.getRaftLog().getFlushIndex();
    if (diskLag.look(
        flushed, isAheadOf(flushed, info) && flushed == division.getRaftLog().getFlushIndex())) {
      giveUp("this leader's disk is slower than its followers' disks");
    }
    Stall.Look look =
        new Stall.Look(
            term,
            committed,
            submitter.applied(),
            hasMajority(info) && (isAheadOf(committed, info) || refusesAll()));
    switch (stall.look(look, elapsedMillis)) {
      case GO_ON -> {}
      case HAND_OVER ->
          giveUp("this leader cannot commit entries although a majority is responding");
      case HALT ->
          halt.halt(
              "this leader cannot commit entries although a majority is responding, and "
                  + "giving up leadership did not help",
              null);
    }
  }

  private void giveUp(String why) {
    handOvers.incrementAndGet();
    transfers.giveUp(why);
  }

  private boolean hasMajority(DivisionInfo info) {
    return QuorumSilence.millis(info.getRoleInfoProto(), division.getRaftConf(), division.getId())
        <= silenceMillisMax;
  }

  private boolean haveAll(DivisionInfo info) {
    long last = division.getRaftLog().getNextIndex() - 1;
    return isAheadOf(last - 1, info);
  }

  /**
   * Whether so many others have more than this entry that with this node they are a majority: then
   * only this node can keep more from being committed.
   */
  private boolean isAheadOf(long index, DivisionInfo info) {
    Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
    Map<RaftPeerId, Long> matches = FollowerMatches.of(info);
    long ahead =
        voters.stream().filter(voter -> matches.getOrDefault(voter.getId(), -1L) > index).count();
    return ahead > 0 && ahead >= voters.size() / 2;
  }

  /** An operator's transfer refuses records too, and ends by itself. */
  private boolean refusesAll() {
    return submitter.hasJustRefused() && !transfers.isUnderWay();
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
