package io.caxton.server.peer;

import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Asks a node what it says of itself. Its callers may wait. */
public final class PeerViews {
  private static final long TIMEOUT_MILLIS = 2_000;

  private final PeerChannels channels;

  public PeerViews(PeerChannels channels) {
    this.channels = channels;
  }

  /** Empty for one that does not answer, or is somebody else. */
  public Optional<GetNodeResponse> of(NodeAddress peer) {
    try {
      return Optional.of(
              ClusterGrpc.newBlockingStub(channels.to(peer.getClientAddress()))
                  .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                  .getNode(GetNodeRequest.getDefaultInstance()))
          .filter(node -> node.getNodeId().equals(peer.getNodeId()));
    } catch (RuntimeException noAnswer) {
      channels.redial(peer.getClientAddress());
      return Optional.empty();
    }
  }
}
