package io.caxton.server.peer;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.v1.KeptRequest;
import io.caxton.v1.KeptResponse;
import io.caxton.v1.MergeApart;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.VersionVector;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Brings what was kept apart to a member, which may be this node. Its callers wait, and it throws
 * if there is no answer.
 */
public final class PeerKept {
  private static final long MERGE_MILLIS = 3_000;

  private final PeerChannels channels;
  private final Supplier<String> clusterKey;
  private final Supplier<ConsensusStatus> status;

  public PeerKept(
      PeerChannels channels, Supplier<String> clusterKey, Supplier<ConsensusStatus> status) {
    this.channels = channels;
    this.clusterKey = clusterKey;
    this.status = status;
  }

  public VersionVector copy(String nodeId, MergeApart batch, long timeoutMillis) {
    return ask(nodeId, batch, timeoutMillis, NodeGrpc.NodeBlockingStub::copyKept);
  }

  public VersionVector merge(String leaderId, MergeApart batch) {
    return ask(leaderId, batch, MERGE_MILLIS, NodeGrpc.NodeBlockingStub::mergeKept);
  }

  private VersionVector ask(
      String nodeId,
      MergeApart batch,
      long timeoutMillis,
      BiFunction<NodeGrpc.NodeBlockingStub, KeptRequest, KeptResponse> call) {
    String address =
        status.get().members().stream()
            .filter(member -> member.getNodeId().equals(nodeId))
            .findFirst()
            .orElseThrow(
                () -> new IllegalStateException(nodeId + " is not a member of the cluster"))
            .getClientAddress();
    try {
      return call.apply(
              NodeGrpc.newBlockingStub(channels.to(address))
                  .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS),
              KeptRequest.newBuilder()
                  .setClusterId(clusterKey.get())
                  .setNodeId(nodeId)
                  .setBatch(batch)
                  .build())
          .getHas();
    } catch (RuntimeException noAnswer) {
      channels.redial(address);
      throw noAnswer;
    }
  }
}
