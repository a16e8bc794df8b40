package io.caxton.server.degrade;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.peer.PeerViews;
import io.caxton.server.storage.FreeSpace;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leader only: one with little disk hands over to a node that has room. */
public final class RoomierLeader {
  private static final Logger LOG = LoggerFactory.getLogger(RoomierLeader.class);

  private final Consensus consensus;
  private final FreeSpace disk;
  private final PeerViews peers;
  private final Executor blocking;
  private CompletableFuture<?> underWay = CompletableFuture.completedFuture(null);

  public RoomierLeader(Consensus consensus, FreeSpace disk, PeerViews peers, Executor blocking) {
    this.consensus = consensus;
    this.disk = disk;
    this.peers = peers;
    this.blocking = blocking;
  }

  /** Every second, from one thread. */
  public void look() {
    if (!disk.hasRoom() && underWay.isDone()) {
      underWay = CompletableFuture.runAsync(this::handOver, blocking);
    }
  }

  /** Only if a majority has room: else the next leader would fill disks that the cluster needs. */
  private void handOver() {
    List<NodeAddress> voters =
        consensus.status().members().stream().filter(member -> !member.getListener()).toList();
    List<GetNodeResponse> roomy =
        voters.stream()
            .flatMap(voter -> peers.of(voter).stream())
            .filter(view -> view.getReady() && view.getDiskHasRoom())
            .sorted(Comparator.comparingLong(GetNodeResponse::getAppliedIndex).reversed())
            .toList();
    if (2 * roomy.size() > voters.size()) {
      String next = consensus.transferLeadership(Optional.of(roomy.getFirst().getNodeId())).join();
      LOG.warn("transferred leadership to {} because disk space is low: {}", next, disk.describe());
    }
  }
}
