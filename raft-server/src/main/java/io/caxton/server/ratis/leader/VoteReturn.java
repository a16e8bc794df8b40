package io.caxton.server.ratis.leader;

import io.caxton.server.consensus.Halt;
import io.caxton.server.error.Timer;
import io.caxton.server.ratis.disk.VoteGate;
import io.caxton.server.ratis.submit.Submitter;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the vote gate of a node whose log was cut, when it holds all that was committed. The leader
 * was elected without this node's vote, so it has all that was committed; this node has too when it
 * has committed what the leader had after some seconds of contact: by then no acknowledgement of
 * the life before the cut is on its way any more.
 */
public final class VoteReturn implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VoteReturn.class);
  private static final long PERIOD_MILLIS = 100;
  private static final int LOOKS_MIN = 30;

  private final RaftServer server;
  private final RaftServer.Division division;
  private final Submitter submitter;
  private final VoteGate gate;
  private final Halt halt;
  private final ScheduledExecutorService worker = new Timer("raft-catch-up");

  /** Looks at which the same leader was followed in the same term. */
  private int looks;

  private long followedTerm = -1;
  private long target = LeaderCommit.UNKNOWN;

  public VoteReturn(
      RaftServer server,
      RaftServer.Division division,
      Submitter submitter,
      VoteGate gate,
      Halt halt) {
    this.server = server;
    this.division = division;
    this.submitter = submitter;
    this.gate = gate;
    this.halt = halt;
  }

  /**
   * No-op if the gate is open. Before this the node does not stand: its first time-out is some
   * seconds away, and if it were elected all the same it would halt.
   */
  public VoteReturn start() throws IOException {
    if (!gate.isOpen()) {
      LOG.warn(
          "this node's log was truncated, so it will not vote or start elections until "
              + "it has caught up");
      server.leaderElectionManagementAsync(
          LeaderElectionManagementRequest.newPause(
              submitter.client(), division.getId(), group(), submitter.nextCall()));
      worker.scheduleWithFixedDelay(
          this::look, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }
    return this;
  }

  private void look() {
    try {
      if (hasCaughtUp()) {
        gate.open();
        standAgain();
        LOG.info("this node has caught up with the leader and votes again");
        worker.shutdown();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot tell whether this node has caught up: {}", e.toString());
    }
  }

  /**
   * One that lost its leader just before this would be a candidate that asks nobody for a vote, as
   * long as nobody else is elected; only a start helps then.
   */
  private void standAgain() throws IOException {
    long before = System.nanoTime();
    server
        .leaderElectionManagementAsync(
            LeaderElectionManagementRequest.newResume(
                submitter.client(), division.getId(), group(), submitter.nextCall()))
        .join();
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    long resumedMillis = (System.nanoTime() - before) / 1_000_000;
    if (role.hasCandidateInfo() && role.getRoleElapsedTimeMs() > resumedMillis) {
      halt.halt(
          "the leader was lost just as this node caught up and resumed voting: restart "
              + "this node",
          null);
    }
  }

  private boolean hasCaughtUp() {
    RaftPeerId leader = division.getInfo().getLeaderId();
    long term = division.getInfo().getCurrentTerm();
    if (leader == null || !division.getInfo().isFollower() || term != followedTerm) {
      followedTerm = term;
      looks = 0;
      target = LeaderCommit.UNKNOWN;
      return false;
    }
    looks++;
    if (looks >= LOOKS_MIN && target == LeaderCommit.UNKNOWN) {
      target = LeaderCommit.index(division, leader);
    }
    return target != LeaderCommit.UNKNOWN
        && division.getRaftLog().getLastCommittedIndex() >= target;
  }

  private RaftGroupId group() {
    return division.getMemberId().getGroupId();
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
