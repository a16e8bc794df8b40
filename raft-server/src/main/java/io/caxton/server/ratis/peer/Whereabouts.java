package io.caxton.server.ratis.peer;

import io.caxton.v1.NodeAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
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
  /** By node: the address that Ratis heard of first, which it dials for ever. */
  private final Map<String, String> dialled = new ConcurrentHashMap<>();

  private final Map<String, NodeAddress> found = new ConcurrentHashMap<>();
  private volatile long changes;
  private volatile Consumer<Collection<RaftPeer>> ratis = peers -> {};

  /** Called with peers in the order in which Ratis hears of them. */
  public void heard(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      dialled.putIfAbsent(peer.getId().toString(), peer.getAddress());
    }
  }

  /** Before the first entry arrives: how Ratis is told of peers. */
  public void connect(Consumer<Collection<RaftPeer>> toRatis) {
    ratis = toRatis;
  }

  /**
   * Entries are about to enter the log. Ratis would hear of the oldest configuration in them first,
   * and nobody here would know: so both hear of the newest one before.
   */
  void arriving(List<LogEntryProto> entries) {
    for (LogEntryProto entry : entries.reversed()) {
      if (entry.hasConfigurationEntry()) {
        RaftConfiguration configuration = LogProtoUtils.toRaftConfiguration(entry);
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
          heard(configuration.getAllPeers(role));
          ratis.accept(configuration.getAllPeers(role));
        }
      }
    }
  }

  /** True if connections to it must be made anew. */
  public synchronized boolean reached(NodeAddress member) {
    String id = member.getNodeId();
    if (!member.equals(found.put(id, member))) {
      changes++;
    }
    String name = dialled.get(id);
    return name != null && Forwarding.forward(name, member.getRaftAddress());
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
