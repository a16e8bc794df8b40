package io.caxton.client.node;

import com.google.common.util.concurrent.ListenableFuture;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeRole;
import io.grpc.ManagedChannel;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Looks for the leader behind a TCP load balancer, where only a new connection reaches another
 * node.
 */
record BalancerProbe(Connections connections, Node node, BooleanSupplier over) {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The random pause keeps clients from taking the balancer's turns in lockstep. */
  void schedule(int tries) {
    long millis = Math.min(300, 50 + 10L * tries);
    connections.later(
        TimeUnit.MILLISECONDS.toNanos(
            ThreadLocalRandom.current().nextLong(millis / 2, 3 * millis / 2)),
        () -> probe(tries));
  }

  private void probe(int tries) {
    if (over.getAsBoolean() || connections.closed()) {
      return;
    }

    ManagedChannel channel = connections.channels().open(node.address());
    ListenableFuture<GetNodeResponse> response =
        ClusterGrpc.newFutureStub(channel)
            .withDeadline(connections.timer().deadlineAfter(TIMEOUT_NANOS))
            .getNode(GetNodeRequest.getDefaultInstance());
    response.addListener(
        () -> {
          if (!over.getAsBoolean()
              && response.state() == Future.State.SUCCESS
              && isNewLeader(response.resultNow())) {
            node.described = response.resultNow();
            node.replace(channel);
          } else {
            channel.shutdownNow();
          }
          schedule(tries + 1);
        },
        Runnable::run);
  }

  private boolean isNewLeader(GetNodeResponse other) {
    return other.getRole() == NodeRole.NODE_ROLE_LEADER
        && (other.getTerm() > node.described.getTerm()
            || !other.getNodeId().equals(node.described.getNodeId()));
  }
}
