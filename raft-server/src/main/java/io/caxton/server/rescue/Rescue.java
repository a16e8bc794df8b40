package io.caxton.server.rescue;

import io.caxton.server.consensus.LogPosition;
import io.caxton.server.ratis.LogEnd;
import io.caxton.server.ratis.StoppedLog;
import io.caxton.server.storage.DataDirectory;
import io.caxton.server.storage.DataDirectoryException;
import io.caxton.server.storage.Identity;
import io.caxton.server.storage.PeerIdentity;
import io.caxton.state.Generations;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.SnapshotManifest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Makes one stopped node the only member of a new cluster that has all of its data. Nodes of the
 * old one that come back never take part in it, though it has the same name.
 */
public final class Rescue {
  /** Clocks of two machines may differ by so much. */
  private static final long CLOCK_MILLIS_MAX = 60_000;

  private final DataDirectory data;
  private final Identity identity;
  private final StoppedLog log;

  private Rescue(DataDirectory data, Identity identity, StoppedLog log) {
    this.data = data;
    this.identity = identity;
    this.log = log;
  }

  /**
   * What one would start from.
   *
   * @param last the end of the node's log
   * @param members as the node knows them, itself among them
   * @param answering the ids of others that live, and are of the same cluster
   */
  public record Plan(
      String nodeId, LogPosition last, List<NodeAddress> members, List<String> answering) {

    /** Whether the cluster can go on without a rescue, and without any loss. */
    public boolean majorityLives() {
      List<String> voters =
          members.stream().filter(m -> !m.getListener()).map(NodeAddress::getNodeId).toList();
      long living =
          voters.stream().filter(id -> id.equals(nodeId) || answering.contains(id)).count();
      return 2 * living > voters.size();
    }

    /** The others that do not answer. */
    public List<String> silent() {
      return members.stream()
          .map(NodeAddress::getNodeId)
          .filter(id -> !id.equals(nodeId) && !answering.contains(id))
          .toList();
    }
  }

  /**
   * Of a directory that this process holds.
   *
   * @throws DataDirectoryException if there is nothing to be rescued
   */
  public static Rescue of(DataDirectory data) throws IOException {
    Optional<Identity> identity =
        data.movingIdentity().filter(known -> known.phase() == Identity.Phase.STARTED);
    Optional<StoppedLog> log = StoppedLog.in(data.raft());
    if (identity.isEmpty() || log.isEmpty()) {
      throw new DataDirectoryException(
          data
              + " holds no data of a cluster member, so there is nothing to rescue: check "
              + "--data-dir");
    }
    return new Rescue(data, identity.get(), log.get());
  }

  /**
   * @param peers asks the others at these addresses
   */
  public Plan plan(Function<List<NodeAddress>, PeerIdentity> peers) throws IOException {
    LogEnd end = log.end();
    PeerIdentity asked = peers.apply(end.members());
    List<String> answering = new ArrayList<>();
    for (NodeAddress member : end.members()) {
      String id = member.getNodeId();
      if (!id.equals(identity.nodeId()) && asked.ask(id).filter(a -> isOfOurs(id, a)).isPresent()) {
        answering.add(id);
      }
    }
    return new Plan(identity.nodeId(), end.last(), end.members(), answering);
  }

  private boolean isOfOurs(String id, PeerIdentity.Answer answer) {
    return answer.nodeId().equals(id)
        && Identity.key(answer.clusterId(), answer.mark()).equals(identity.clusterKey());
  }

  /**
   * May be repeated if it fails. The lost nodes may have given fences, epochs and sessions that
   * this one does not know: so the new cluster begins with a new generation, above all of them.
   *
   * @param self where the node is reached from now on
   * @param copy whether the old cluster lives on and keeps its clients
   */
  public void run(NodeAddress self, boolean copy, long nowWallMillis) throws IOException {
    AtomicLong lastWall = new AtomicLong();
    log.records().forEachAfter(-1, (record, index) -> lastWall.set(record.getWallMillis()));
    Optional<SnapshotManifest> snapshot =
        SnapshotStore.open(data.snapshots()).newestWhole().newest();
    long wallMillis =
        Math.max(lastWall.get(), snapshot.map(one -> one.getHeader().getWallMillis()).orElse(0L));
    if (nowWallMillis < wallMillis - CLOCK_MILLIS_MAX) {
      throw new DataDirectoryException(
          ("this machine's clock shows %s, which is before the node's last write (%s). "
                  + "Correct the clock first, because new fencing tokens are derived from it")
              .formatted(Instant.ofEpochMilli(nowWallMillis), Instant.ofEpochMilli(wallMillis)));
    }
    LogPosition saved =
        snapshot
            .map(one -> new LogPosition(one.getTerm(), one.getIndex()))
            .orElse(LogPosition.NONE);
    data.refound(
        !copy, clusterKey -> log.found(clusterKey, self, saved, Generations.record(nowWallMillis)));
    data.reached(FeatureLevel.NEWEST);
  }
}
