package io.caxton.server.ratis.leader;

import io.caxton.server.ratis.submit.Submitter;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives leadership up, or hands it on. Meanwhile proposals are refused, which is definite. */
public final class Transfers {
  private static final Logger LOG = LoggerFactory.getLogger(Transfers.class);
  private static final long TIMEOUT_MILLIS = 3000;

  /** Somebody who is up to date leads long before. */
  private static final long ELECTION_NANOS = 500_000_000;

  private final RaftServer server;
  private final RaftServer.Division division;
  private final Submitter submitter;
  private final AtomicInteger underWay = new AtomicInteger();

  public Transfers(RaftServer server, RaftServer.Division division, Submitter submitter) {
    this.server = server;
    this.division = division;
    this.submitter = submitter;
  }

  /** Queued behind what the leader is doing, not behind its wait for a quorum. */
  public void stepDown() {
    if (division.getInfo().isLeader()) {
      request(null).exceptionally(e -> null);
      LOG.warn("stepping down in term {}", division.getInfo().getCurrentTerm());
    }
  }

  /**
   * To another voter if there is one, else to nobody. Returns at once; what may wait does so on a
   * thread of its own. Not by a transfer: that needs the server's lock, a leader that is ready, and
   * none before it that never ended. Nothing is written to this node's disk; the word about it
   * comes last, since it may be.
   */
  void giveUp(String why) {
    Thread.ofVirtual()
        .name("raft-give-up")
        .start(
            () -> {
              try {
                letStand(anyOther());
              } catch (IOException | RuntimeException e) {
                LOG.debug("could not ask another node to start an election: {}", e.toString());
              }
              stepDown();
              LOG.warn("gave up leadership: {}", why);
            });
  }

  /**
   * Has the other stand for election with what it has of the log; returns when it has won, or late.
   */
  private void letStand(RaftPeerId other) throws IOException {
    Long match = FollowerMatches.of(division.getInfo()).get(other);
    TermIndex last = match == null ? null : division.getRaftLog().getTermIndex(match);
    if (last == null) {
      return;
    }
    server
        .getServerRpc()
        .startLeaderElection(
            StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(
                    ClientProtoUtils.toRaftRpcRequestProtoBuilder(division.getMemberId(), other))
                .setLeaderLastEntry(last.toProto())
                .build());
    long until = System.nanoTime() + ELECTION_NANOS;
    while (division.getInfo().isLeader() && System.nanoTime() - until < 0) {
      LockSupport.parkNanos(ELECTION_NANOS / 50);
    }
  }

  /** Whether somebody is asked to lead; meanwhile records are refused. */
  boolean isUnderWay() {
    return underWay.get() > 0;
  }

  public CompletableFuture<String> transfer(Optional<String> nodeId) {
    RaftPeerId target = nodeId.map(RaftPeerId::valueOf).orElseGet(this::anyOther);
    if (target == null) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("there is no other voter to transfer leadership to"));
    }
    underWay.incrementAndGet();
    return request(target)
        .whenComplete((reply, failure) -> underWay.decrementAndGet())
        .thenApply(reply -> target.toString());
  }

  private CompletableFuture<RaftClientReply> request(RaftPeerId target) {
    try {
      return server
          .transferLeadershipAsync(
              new TransferLeadershipRequest(
                  submitter.client(),
                  division.getId(),
                  division.getMemberId().getGroupId(),
                  submitter.nextCall(),
                  target,
                  TIMEOUT_MILLIS))
          .thenCompose(
              reply ->
                  reply.isSuccess()
                      ? CompletableFuture.completedFuture(reply)
                      : CompletableFuture.failedFuture(reply.getException()));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * The voter with most of the log, and of those the one that answered last; null if there is none.
   */
  private RaftPeerId anyOther() {
    Map<RaftPeerId, Long> matches = FollowerMatches.of(division.getInfo());
    Map<RaftPeerId, Long> silences = new HashMap<>();
    for (ServerRpcProto follower :
        division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
      silences.put(
          RaftPeerId.valueOf(follower.getId().getId()), follower.getLastRpcElapsedTimeMs());
    }
    return division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
        .map(RaftPeer::getId)
        .filter(id -> !id.equals(division.getId()))
        .max(
            Comparator.comparingLong((RaftPeerId id) -> matches.getOrDefault(id, -1L))
                .thenComparing(
                    id -> silences.getOrDefault(id, Long.MAX_VALUE), Comparator.reverseOrder()))
        .orElse(null);
  }
}
