package io.caxton.server.peer;

import com.google.protobuf.ByteString;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.read.WholeBodies;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.ReadBodiesRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bodies as the other nodes have them. Its callers may wait. */
public final class PeerBodies implements WholeBodies.Others {
  private static final Logger LOG = LoggerFactory.getLogger(PeerBodies.class);
  private static final long TIMEOUT_MILLIS = 2_000;

  private final String nodeId;
  private final Supplier<String> clusterKey;
  private final PeerChannels channels;
  private final Supplier<ConsensusStatus> status;

  public PeerBodies(
      String nodeId,
      Supplier<String> clusterKey,
      PeerChannels channels,
      Supplier<ConsensusStatus> status) {
    this.nodeId = nodeId;
    this.clusterKey = clusterKey;
    this.channels = channels;
    this.status = status;
  }

  @Override
  public List<ByteString> read(long streamId, long fromSeq, long toSeq) {
    ReadBodiesRequest request =
        ReadBodiesRequest.newBuilder()
            .setClusterId(clusterKey.get())
            .setStreamId(streamId)
            .setFromSeq(fromSeq)
            .setToSeq(toSeq)
            .build();
    for (NodeAddress peer : status.get().othersThan(nodeId)) {
      try {
        List<ByteString> bodies =
            NodeGrpc.newBlockingStub(channels.to(peer.getClientAddress()))
                .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .readBodies(request)
                .getBodiesList();
        if (!bodies.isEmpty()) {
          return bodies;
        }
      } catch (RuntimeException e) {
        LOG.warn(
            "could not read stored events, messages or checkpoints from node {}: {}",
            peer.getNodeId(),
            e.toString());
      }
    }
    return List.of();
  }
}
