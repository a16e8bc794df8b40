package io.caxton.server.ratis.leader;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.Follower;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.ratis.disk.VoteGate;
import io.caxton.server.ratis.peer.LeaderLine;
import io.caxton.server.ratis.peer.Peers;
import io.caxton.server.ratis.peer.Whereabouts;
import io.caxton.v1.NodeAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * What a node knows of the cluster, from Ratis's several views of itself. They are not read at one
 * instant, and Ratis throws where they contradict each other: then the node is between two roles,
 * and no leader.
 */
public final class StatusReader {
  private final RaftServer.Division division;
  private final VoteGate gate;
  private final Whereabouts whereabouts;
  private final LeaderLine line;

  private record Members(RaftConfiguration configuration, long moves, List<NodeAddress> nodes) {}

  private volatile Members members;

  public StatusReader(
      RaftServer.Division division, VoteGate gate, Whereabouts whereabouts, LeaderLine line) {
    this.division = division;
    this.gate = gate;
    this.whereabouts = whereabouts;
    this.line = line;
  }

  public ConsensusStatus read(LogPosition applied) {
    DivisionInfo info = division.getInfo();
    RaftConfiguration configuration = division.getRaftConf();
    LeaderFacts facts = LeaderFacts.read(info, division.getRaftLog()::getLastCommittedIndex);
    boolean leading = facts.leading();
    boolean leaderReady = facts.leaderReady();
    long commitIndex = facts.commitIndex();
    RaftPeerId leader = info.getLeaderId();
    long quorumSilence = 0;
    long leaderSilence = 0;
    try {
      RoleInfoProto roleInfo = info.getRoleInfoProto();
      quorumSilence = leading ? QuorumSilence.millis(roleInfo, configuration, self()) : 0;
      leaderSilence = leading ? 0 : leaderSilenceMillis(roleInfo);
    } catch (IllegalStateException steppingDown) {
      leaderReady = false;
    }
    return new ConsensusStatus(
        facts.role(),
        facts.term(),
        leaderReady,
        Optional.ofNullable(leader).map(RaftPeerId::toString),
        commitIndex,
        leading || leader == null ? commitIndex : LeaderCommit.index(division, leader),
        applied,
        quorumSilence,
        leaderSilence,
        members(configuration),
        gate.isOpen() && configuration.getPeer(self(), RaftPeerRole.FOLLOWER) != null,
        configuration.getPreviousPeers().isEmpty()
            && configuration.getLogEntryIndex() <= commitIndex);
  }

  /** Empty unless this node leads. */
  public Map<String, Follower> followers() {
    Map<String, Follower> followers = new HashMap<>();
    try {
      Map<RaftPeerId, Long> matches = FollowerMatches.of(division.getInfo());
      RoleInfoProto role = division.getInfo().getRoleInfoProto();
      for (ServerRpcProto one : role.getLeaderInfo().getFollowerInfoList()) {
        RaftPeerId id = RaftPeerId.valueOf(one.getId().getId());
        followers.put(
            id.toString(),
            new Follower(one.getLastRpcElapsedTimeMs(), matches.getOrDefault(id, -1L)));
      }
    } catch (IllegalStateException steppingDown) {
      followers.clear();
    }
    return followers;
  }

  private RaftPeerId self() {
    return division.getId();
  }

  /** Without a known leader: how long there has been none, as far as this role can tell. */
  private long leaderSilenceMillis(RoleInfoProto roleInfo) {
    if (roleInfo.hasFollowerInfo() && roleInfo.getFollowerInfo().getLeaderInfo().hasId()) {
      // Ratis counts a pre-vote that it grants as a sign of the leader: also the old leader's own.
      return Math.max(
          roleInfo.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs(),
          line.silenceMillis());
    }
    if (roleInfo.hasCandidateInfo()) {
      return roleInfo.getCandidateInfo().getLastLeaderElapsedTimeMs();
    }
    return roleInfo.getRoleElapsedTimeMs();
  }

  private List<NodeAddress> members(RaftConfiguration configuration) {
    Members known = members;
    long moves = whereabouts.changes();
    if (known == null || known.moves != moves || !known.configuration.equals(configuration)) {
      whereabouts.heard(configuration.getAllPeers());
      whereabouts.heard(configuration.getAllPeers(RaftPeerRole.LISTENER));
      List<NodeAddress> nodes =
          Peers.members(configuration).stream().map(whereabouts::now).toList();
      known = new Members(configuration, moves, nodes);
      members = known;
    }
    return known.nodes;
  }
}
