package io.caxton.server.ratis.peer;

import io.caxton.v1.NodeAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/**
 * Where the members are, as this node found them, which counts before what the log says: machines
 * get other addresses while the cluster is down, and then nobody can change the log. Thread-safe.
 */
public final class Whereabouts {
  /** By node: its Raft address until it is found. The settings' counts before the log's. */
  private final Map<String, String> firstHeard = new ConcurrentHashMap<>();

  private final Map<String, NodeAddress> found = new ConcurrentHashMap<>();
  private volatile long changes;

  public void heard(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      firstHeard.putIfAbsent(peer.getId().toString(), peer.getAddress());
    }
  }

  public Optional<String> raftAddress(String nodeId) {
    NodeAddress known = found.get(nodeId);
    return Optional.ofNullable(known == null ? firstHeard.get(nodeId) : known.getRaftAddress());
  }

  /** Entries are about to enter the log: the newest configuration in them is heard of first. */
  void arriving(List<LogEntryProto> entries) {
    for (LogEntryProto entry : entries.reversed()) {
      if (entry.hasConfigurationEntry()) {
        RaftConfiguration configuration = LogProtoUtils.toRaftConfiguration(entry);
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
          heard(configuration.getAllPeers(role));
        }
      }
    }
  }

  /** True if connections to it must be made anew. */
  public synchronized boolean reached(NodeAddress member) {
    String id = member.getNodeId();
    Optional<String> before = raftAddress(id);
    if (!member.equals(found.put(id, member))) {
      changes++;
    }
    return !before.equals(raftAddress(id));
  }

  /** Rises with each that is found elsewhere. */
  public long changes() {
    return changes;
  }

  /** The member as the log has it, at the addresses where it is. */
  public NodeAddress now(NodeAddress recorded) {
    NodeAddress known = found.get(recorded.getNodeId());
    return known == null
        ? recorded
        : recorded.toBuilder()
            .setClientAddress(known.getClientAddress())
            .setRaftAddress(known.getRaftAddress())
            .build();
  }
}
