package io.caxton.server.ratis.leader;

import io.caxton.server.consensus.OutcomeUnknownException;
import io.caxton.server.ratis.peer.Peers;
import io.caxton.server.ratis.peer.RatisMethod;
import io.caxton.server.ratis.peer.Whereabouts;
import io.caxton.server.ratis.submit.Failures;
import io.caxton.server.ratis.submit.Submitter;
import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;

/**
 * Changes the members, one node at a time and only from the configuration that was looked at: a
 * change that crosses another one is refused.
 */
public final class Membership {
  private static final long TIMEOUT_MILLIS = 60_000;

  /** Behind the log's end by at most this many entries a listener counts as caught up. */
  private static final long CAUGHT_UP_GAP_MAX = 256;

  private final RaftServer server;
  private final RaftServer.Division division;
  private final Submitter submitter;
  private final Supplier<List<FollowerInfo>> followers;
  private final RatisMethod catchUp = new RatisMethod("FollowerInfoImpl", "catchUp");

  public Membership(
      RaftServer server,
      RaftServer.Division division,
      Submitter submitter,
      Supplier<List<FollowerInfo>> followers) {
    this.server = server;
    this.division = division;
    this.submitter = submitter;
    this.followers = followers;
  }

  public CompletableFuture<Void> addListener(NodeAddress node) {
    RaftConfiguration now = division.getRaftConf();
    if (now.getPeer(Peers.peer(node).getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        != null) {
      return refused(node.getNodeId() + " is already a member of the cluster");
    }
    List<RaftPeer> listeners = new ArrayList<>(now.getAllPeers(RaftPeerRole.LISTENER));
    listeners.add(Peers.peer(node.toBuilder().setListener(true).build()));
    return change(now, voters(now), listeners);
  }

  public CompletableFuture<Void> promote(String nodeId) {
    RaftConfiguration now = division.getRaftConf();
    List<RaftPeer> listeners = new ArrayList<>(now.getAllPeers(RaftPeerRole.LISTENER));
    List<RaftPeer> promoted =
        listeners.stream().filter(peer -> peer.getId().toString().equals(nodeId)).toList();
    if (promoted.isEmpty()) {
      return refused(nodeId + " is not a listener (non-voting member), so it cannot be promoted");
    }
    long behind = entriesBehind(nodeId);
    if (behind > CAUGHT_UP_GAP_MAX) {
      return refused(nodeId + " is " + behind + " entries behind; try again when it has caught up");
    }
    listeners.removeAll(promoted);
    List<RaftPeer> voters = voters(now);
    voters.add(
        RaftPeer.newBuilder(promoted.getFirst()).setStartupRole(RaftPeerRole.FOLLOWER).build());
    return change(now, voters, listeners);
  }

  public CompletableFuture<Void> remove(String nodeId) {
    RaftConfiguration now = division.getRaftConf();
    List<RaftPeer> voters = voters(now);
    List<RaftPeer> listeners = new ArrayList<>(now.getAllPeers(RaftPeerRole.LISTENER));
    boolean member =
        voters.removeIf(peer -> peer.getId().toString().equals(nodeId))
            | listeners.removeIf(peer -> peer.getId().toString().equals(nodeId));
    if (!member) {
      return refused(nodeId + " is not a member of the cluster");
    }
    if (voters.isEmpty()) {
      return refused(nodeId + " is the last voter and cannot be removed");
    }
    return change(now, voters, listeners);
  }

  /**
   * The same members at other addresses. To Ratis that is no change unless a priority changes, too:
   * so all of them go up together, and down again with the next call.
   */
  public CompletableFuture<Void> record(Whereabouts whereabouts) {
    RaftConfiguration now = division.getRaftConf();
    List<RaftPeer> voters = voters(now);
    List<RaftPeer> listeners = List.copyOf(now.getAllPeers(RaftPeerRole.LISTENER));
    boolean moved =
        Stream.concat(voters.stream(), listeners.stream())
            .map(peer -> Peers.node(peer, false))
            .anyMatch(recorded -> !whereabouts.now(recorded).equals(recorded));
    boolean raised = voters.stream().anyMatch(peer -> peer.getPriority() > 0);
    if (!moved && !raised) {
      return CompletableFuture.completedFuture(null);
    }
    UnaryOperator<RaftPeer> next =
        peer -> RaftPeer.newBuilder(moved(peer, whereabouts)).setPriority(raised ? 0 : 1).build();
    return change(now, voters.stream().map(next).toList(), listeners.stream().map(next).toList());
  }

  private static RaftPeer moved(RaftPeer peer, Whereabouts whereabouts) {
    NodeAddress now = whereabouts.now(Peers.node(peer, false));
    return RaftPeer.newBuilder(peer)
        .setAddress(now.getRaftAddress())
        .setClientAddress(now.getClientAddress())
        .build();
  }

  private long entriesBehind(String nodeId) {
    Long match = FollowerMatches.of(division.getInfo()).get(RaftPeerId.valueOf(nodeId));
    return match == null ? Long.MAX_VALUE : division.getRaftLog().getLastCommittedIndex() - match;
  }

  private static List<RaftPeer> voters(RaftConfiguration configuration) {
    return new ArrayList<>(configuration.getAllPeers(RaftPeerRole.FOLLOWER));
  }

  private CompletableFuture<Void> change(
      RaftConfiguration now, List<RaftPeer> voters, List<RaftPeer> listeners) {
    countAsCaughtUp(now);
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(voters(now))
            .setListenersInCurrentConf(List.copyOf(now.getAllPeers(RaftPeerRole.LISTENER)))
            .setServersInNewConf(voters)
            .setListenersInNewConf(listeners)
            .build();
    try {
      return server
          .setConfigurationAsync(
              new SetConfigurationRequest(
                  submitter.client(),
                  division.getId(),
                  division.getMemberId().getGroupId(),
                  submitter.nextCall(),
                  arguments))
          .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
          .handle(Membership::answer);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * To Ratis a node that this leader added as a listener stays one that is being added: the next
   * addition would wait for it, and stop sending to it if that fails.
   */
  private void countAsCaughtUp(RaftConfiguration members) {
    for (FollowerInfo follower : followers.get()) {
      if (members.getPeer(follower.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null) {
        catchUp.call(follower);
      }
    }
  }

  /** Refused before the log, or it may still be committed, by this leader or the next. */
  private static Void answer(RaftClientReply reply, Throwable failure) {
    if (failure == null && reply.isSuccess()) {
      return null;
    }
    Throwable cause = failure == null ? reply.getException() : Failures.unwrap(failure);
    throw switch (cause) {
      case LeaderNotReadyException refused -> new IllegalStateException(refused.getMessage());
      case LeaderSteppingDownException refused -> new IllegalStateException(refused.getMessage());
      case ReconfigurationInProgressException refused ->
          new IllegalStateException(refused.getMessage());
      case SetConfigurationException refused -> new IllegalStateException(refused.getMessage());
      default ->
          new OutcomeUnknownException(
              "the membership change was not confirmed but may still take effect: " + cause, cause);
    };
  }

  private static CompletableFuture<Void> refused(String why) {
    return CompletableFuture.failedFuture(new IllegalStateException(why));
  }
}
