package io.caxton.server.node.background;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.error.Timer;
import io.caxton.server.grpc.Api;
import io.caxton.server.grpc.GrpcServer;
import io.caxton.server.level.LevelRaiser;
import io.caxton.server.node.resource.NodeStorage;
import io.caxton.server.peer.ClockKeeper;
import io.caxton.server.storage.FreeSpace;
import io.caxton.server.verify.ReplicaCheck;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeRole;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node does by the clock: sweeps, time-outs, watchdogs. */
public final class Housekeeping implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
  private static final long LOOK_MILLIS = 20;
  private static final long QUIET_LOOK_MILLIS = 100;
  private static final long SLOW_LOOK_MILLIS = 1_000;
  private static final long DISK_LOOK_MILLIS = 250;
  private static final long STUCK_LOOK_MILLIS = 30_000;

  /** Under load a follower is always some entries behind: that alone takes nobody's readiness. */
  private static final long BEHIND_MAX = 256;

  private static final long CAUGHT_UP_BEHIND_MAX = 8;

  private final Consensus consensus;
  private final LeaderWork leader;
  private final Lookouts lookouts;
  private final Engine engine;
  private final FreeSpace freeSpace;
  private final StateMemory stateMemory;
  private final BodyMemory bodyMemory;
  private final ClockKeeper clocks;
  private final StuckTaskWatch stuckTasks;
  private final LevelRaiser levels;
  private final ReplicaCheck replicas;
  private final NodeStorage storage;
  private final Api api;
  private final GrpcServer grpc;
  private final long electionTimeoutMaxMillis;
  private final ScheduledExecutorService timer = new Timer("caxton-housekeeping");

  /** What is asked of the disk may wait for one that hangs; nothing else may. */
  private final ScheduledExecutorService diskTimer = new Timer("caxton-disk");

  private final SweepAlarm alarm = new SweepAlarm(timer, () -> guarded(this::sweep));

  private volatile boolean ready;

  // Of the timer's thread.
  private boolean quiet;
  private long lookedPosition;

  public Housekeeping(
      Api.Node node,
      LeaderWork leader,
      Lookouts lookouts,
      ClockKeeper clocks,
      StuckTaskWatch stuckTasks,
      NodeStorage storage,
      Api api,
      GrpcServer grpc,
      long electionTimeoutMaxMillis) {
    this.consensus = node.consensus();
    this.leader = leader;
    this.lookouts = lookouts;
    this.engine = node.engine();
    this.freeSpace = node.freeSpace();
    this.stateMemory = node.stateMemory();
    this.bodyMemory = node.bodyMemory();
    this.clocks = clocks;
    this.stuckTasks = stuckTasks;
    this.levels = node.levels();
    this.replicas = node.replicas();
    this.storage = storage;
    this.api = api;
    this.grpc = grpc;
    this.electionTimeoutMaxMillis = electionTimeoutMaxMillis;
  }

  public void start() {
    leader.proposer().afterRecord(() -> alarm.setIn(leader.sweeper().nanosUntilDue()));
    timer.execute(this::lookAgainAndAgain);
    timer.scheduleWithFixedDelay(
        () -> guarded(this::lookSlowly), 0, SLOW_LOOK_MILLIS, TimeUnit.MILLISECONDS);
    diskTimer.scheduleWithFixedDelay(
        () -> guarded(this::lookAtDisk), 0, DISK_LOOK_MILLIS, TimeUnit.MILLISECONDS);
    timer.scheduleWithFixedDelay(
        () -> guarded(stuckTasks::look),
        STUCK_LOOK_MILLIS,
        STUCK_LOOK_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  /**
   * Caught up and able to serve: a leader that is ready, or a follower that hears one and has
   * applied what that one told it to be committed.
   */
  public boolean ready() {
    return ready;
  }

  /** Committed entries of the log that this node has not applied yet. */
  public long applyLagEntries() {
    return Math.max(0, behind(consensus.status()));
  }

  /** Runs this between two looks: none sees what it has half done. */
  public synchronized void between(Runnable run) {
    run.run();
  }

  private void lookAgainAndAgain() {
    guarded(this::look);
    try {
      timer.schedule(
          this::lookAgainAndAgain, quiet ? QUIET_LOOK_MILLIS : LOOK_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.debug("housekeeping stopped because the node is shutting down");
    }
  }

  private synchronized void look() {
    ConsensusStatus status = consensus.status();
    boolean nowReady = isReady(status);
    if (nowReady != ready) {
      ready = nowReady;
      grpc.serving(nowReady);
      grpc.serving(api.health(nowReady));
      engine.caughtUp();
    }
    leader.proposer().expire();
    stateMemory.look();
    freeSpace.reserve(bodyMemory.bytes(), engine.fileUsage().largestTableFileBytes());
    lookouts.look(status, leader.leadership().leading(), engine.featureLevel());
    boolean busy = engine.position() != lookedPosition;
    lookedPosition = engine.position();
    quiet =
        nowReady
            && status.leaderSilenceMillis() < electionTimeoutMaxMillis / 3
            && !(leader.leadership().leading()
                && (busy || leader.sweeper().isDueWithin(2 * QUIET_LOOK_MILLIS)));
    if (leader.leadership().leading()) {
      if (status.quorumSilenceMillis() > 2 * electionTimeoutMaxMillis) {
        LOG.warn(
            "this leader has not heard from a majority for {} ms: stepping down",
            status.quorumSilenceMillis());
        consensus.stepDown();
      } else {
        sweep();
        // A schedule's task is new work: its instants are missed as if the cluster were down.
        if (clocks.settled(status.term()) && !stateMemory.isFull() && !freeSpace.isLow()) {
          leader.schedules().look();
        }
      }
    }
  }

  private synchronized void sweep() {
    if (leader.leadership().leading()) {
      leader.sweeper().look();
      alarm.setIn(leader.sweeper().nanosUntilDue());
    }
  }

  private boolean isReady(ConsensusStatus status) {
    if (engine.inDoubt()) {
      return false;
    }
    if (status.role() == NodeRole.NODE_ROLE_LEADER) {
      // A new leader that has applied nothing of its own term refuses everything yet.
      return status.leaderReady() && leader.leadership().leading();
    }
    return status.leaderId().isPresent()
        && status.leaderSilenceMillis() < 2 * electionTimeoutMaxMillis
        && status.leaderCommitIndex() >= 0
        && behind(status) <= (ready ? BEHIND_MAX : CAUGHT_UP_BEHIND_MAX);
  }

  /** In log entries. */
  private static long behind(ConsensusStatus status) {
    long committed = Math.max(status.commitIndex(), status.leaderCommitIndex());
    return committed - status.applied().index();
  }

  public synchronized void lookSlowly() {
    stateMemory.keep(consensus.status().members().stream().map(NodeAddress::getNodeId).toList());
    engine.views().forgetAnswered();
    boolean reclaiming = engine.maintainFiles();
    api.look();
    grpc.serving(api.health(ready));
    levels.look(leader.leadership().leading());
    if (leader.leadership().leading()) {
      clocks.look(consensus.status());
      lookouts.lookSlowly();
      leader.sweeper().advanceIdleLog(reclaiming);
      if (engine.featureLevel() >= FeatureLevel.DIGESTS) {
        replicas.look(engine.live().isDegraded());
      }
      if (engine.featureLevel() >= FeatureLevel.UPKEEP) {
        leader.sweeper().lookForLeftovers();
      }
    }
  }

  private void lookAtDisk() throws IOException {
    freeSpace.look();
    storage.reached(engine.featureLevel());
  }

  private static void guarded(Work work) {
    try {
      work.run();
    } catch (Exception e) {
      LOG.warn("housekeeping failed, will try again: {}", e.toString());
    }
  }

  /** May throw anything; the next look comes all the same. */
  private interface Work {
    void run() throws Exception;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    diskTimer.shutdownNow();
    lookouts.incidents().close();
    lookouts.apart().close();
  }
}
