package io.caxton.server.node.monitoring;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.consensus.Replicated;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.Leadership;
import io.caxton.server.engine.TakenDigests;
import io.caxton.server.scrub.LocalScrub;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeRole;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** What this node says of itself. */
public final class NodeDescription {
  private static final long PAGE_BYTES = 4_096;

  private final String nodeId;
  private final String clusterId;
  private final Consensus consensus;
  private final Engine engine;
  private final Leadership leadership;
  private final TakenDigests digests;
  private final LocalScrub scrub;
  private final BooleanSupplier ready;
  private final LongSupplier wallClock;
  private final long startedNanos = System.nanoTime();

  public NodeDescription(
      String nodeId,
      String clusterId,
      Consensus consensus,
      Engine engine,
      Leadership leadership,
      TakenDigests digests,
      LocalScrub scrub,
      BooleanSupplier ready,
      LongSupplier wallClock) {
    this.nodeId = nodeId;
    this.clusterId = clusterId;
    this.consensus = consensus;
    this.engine = engine;
    this.leadership = leadership;
    this.digests = digests;
    this.scrub = scrub;
    this.ready = ready;
    this.wallClock = wallClock;
  }

  public GetNodeResponse get() {
    ConsensusStatus status = consensus.status();
    String leaderId = status.leaderId().orElse("");
    GetNodeResponse.Builder node = GetNodeResponse.newBuilder();
    scrub.progress().ifPresent(progress -> node.setScrub(progress.toBuilder().setNodeId(nodeId)));
    return node.setNodeId(nodeId)
        .setClusterId(clusterId)
        .setRole(status.role())
        .setTerm(status.term())
        .setLeaderId(leaderId)
        .setLeaderClientAddress(
            status.members().stream()
                .filter(member -> member.getNodeId().equals(leaderId))
                .map(NodeAddress::getClientAddress)
                .findFirst()
                .orElse(""))
        .setReady(isReady(status))
        .setPosition(engine.position())
        .setTickMillis(engine.live().appliedTick())
        .setWallMillis(wallClock.getAsLong())
        .setCommitIndex(Math.max(0, status.commitIndex()))
        .setAppliedIndex(Math.max(0, status.applied().index()))
        .setSnapshotIndex(
            Math.max(
                0,
                engine
                    .newestSnapshot()
                    .map(Replicated.SnapshotFile::at)
                    .map(LogPosition::index)
                    .orElse(0L)))
        .addAllMembers(status.members())
        .setVersion(Version.text())
        .setPid(ProcessHandle.current().pid())
        .setUptimeMillis((System.nanoTime() - startedNanos) / 1_000_000)
        .setElections(gauge("raft_elections"))
        .setLeaderChanges(leadership.changes())
        .setSnapshotsInstalled(gauge("raft_snapshots_installed"))
        .setRssBytes(rssBytes())
        .setCpuMillis(
            ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis())
        .setFeatureLevel(engine.featureLevel())
        .setFeatureLevelMax(FeatureLevel.NEWEST)
        .setBuild(Version.build())
        .setVerifiedPosition(digests.verifiedPosition())
        .setRebuilding(engine.inDoubt())
        .setAccessControl(engine.access().enabled())
        .build();
  }

  /** A follower may be elected between two looks at its readiness. */
  private boolean isReady(ConsensusStatus status) {
    return ready.getAsBoolean()
        && (status.role() != NodeRole.NODE_ROLE_LEADER
            || (status.leaderReady() && leadership.leading()));
  }

  private long gauge(String name) {
    return consensus.gauges().getOrDefault(name, () -> 0L).getAsLong();
  }

  /** From the process file system where there is one; the used heap elsewhere. */
  private static long rssBytes() {
    try {
      String statm = Files.readString(Path.of("/proc/self/statm"));
      return Long.parseLong(statm.split(" ")[1]) * PAGE_BYTES;
    } catch (IOException | RuntimeException e) {
      return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
  }
}
