package io.caxton.server.peer;

import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.ListRoutesRequest;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.RecordAuditRequest;
import io.caxton.v1.RoutesGrpc;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Asks a node what it says of itself. Its callers may wait. */
public final class PeerViews {
  private static final long TIMEOUT_MILLIS = 2_000;

  private final PeerChannels channels;

  public PeerViews(PeerChannels channels) {
    this.channels = channels;
  }

  /** The cluster's current position. Throws unless the peer proves that it is the leader. */
  public long position(String leaderAddress, String fleet, Metadata credentials) {
    // Any linearizable read reports the position. This one is cheap, and every release serves it.
    return RoutesGrpc.newBlockingStub(channels.to(leaderAddress))
        .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(credentials))
        .listRoutes(
            ListRoutesRequest.newBuilder().setFleet(fleet).setNamePrefix("caxton/position").build())
        .getInfo()
        .getPosition();
  }

  public void recordAudit(String leaderAddress, RecordAuditRequest request) {
    NodeGrpc.newBlockingStub(channels.to(leaderAddress))
        .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .recordAudit(request);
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
