package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.grpc.call.Writes;
import io.caxton.state.view.State;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds the cluster's current position from any node, however far that node lags behind. */
final class ClusterPosition {
  private static final long TIMEOUT_SECONDS = 3;

  private ClusterPosition() {}

  /** Does not block. The future fails if no leader confirms a position in time. */
  static CompletableFuture<Long> read(Api.Node node, Principal caller, String fleet) {
    return CompletableFuture.supplyAsync(node.consensus()::status, node.blocking())
        .thenComposeAsync(
            status ->
                status
                    .leaderId()
                    .filter(id -> !id.equals(node.nodeId()))
                    .flatMap(id -> Writes.clientAddress(status, id))
                    .map(
                        leader ->
                            CompletableFuture.completedFuture(
                                node.peers().position(leader, fleet, caller.forwardingHeaders())))
                    .orElseGet(() -> node.barrier().current().thenApply(State::position)),
            node.blocking())
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
