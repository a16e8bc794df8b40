package io.caxton.server.node;

import io.caxton.server.access.AccessFreshness;
import io.caxton.server.access.AccessPolicy;
import io.caxton.server.config.Config;
import io.caxton.server.config.Settings;
import io.caxton.server.config.TokenFile;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.engine.Engine;
import io.caxton.server.error.Timer;
import io.caxton.server.grpc.Api;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.grpc.gate.AccessGate;
import io.caxton.server.grpc.gate.AccessPropagation;
import io.caxton.server.grpc.gate.ClusterAudit;
import io.caxton.server.tls.Callers;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.RecordAuditRequest;
import io.grpc.ServerInterceptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a node's access control, and rechecks its open calls periodically. */
final class NodeAccess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAccess.class);
  private static final long PERIOD_MILLIS = 250;

  private final Api.Node node;
  private final AccessFreshness freshness;
  private final AccessPolicy policy;
  private final AccessGate gate;
  private final Timer timer = new Timer("caxton-access");

  private boolean warned;

  NodeAccess(
      Config config,
      Callers callers,
      Api.Node node,
      BooleanSupplier ready,
      ServerInterceptor inner) {
    this.node = node;
    Engine engine = node.engine();
    Consensus consensus = node.consensus();
    freshness =
        new AccessFreshness(
            new AccessFreshness.Node(
                node.nodeId(),
                consensus::status,
                ready,
                () -> engine.access().enabled(),
                engine::position,
                this::isOnAt,
                System::nanoTime),
            config.get(Settings.DATA_DIR).resolve("access-control"),
            config.get(Settings.ACCESS_PARTITION_MILLIS_MAX));
    policy =
        new AccessPolicy(
            engine::access,
            freshness::isExpected,
            freshness::outdated,
            callers,
            TokenFile.read(config, Settings.OPERATOR_TOKEN_FILE),
            node.wallClock());
    ServerInterceptor propagation =
        new AccessPropagation(
            node.nodeId(), consensus, engine::position, node.peers(), node.blocking(), inner);
    gate =
        new AccessGate(
            policy,
            engine.views()::newest,
            config.tls(),
            new ClusterAudit(consensus, this::audit, node.blocking(), propagation));
  }

  AccessPolicy policy() {
    return policy;
  }

  AccessGate gate() {
    return gate;
  }

  void start() {
    timer.scheduleWithFixedDelay(this::recheck, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void recheck() {
    try {
      freshness.refresh();
      gate.recheck();
      warnIfNodesAreUnprotected();
    } catch (RuntimeException e) {
      LOG.warn("could not recheck the open calls, will try again: {}", e.toString());
    }
  }

  private void warnIfNodesAreUnprotected() {
    if (!warned && policy.isOn() && !policy.callers().areToldApart()) {
      warned = true;
      if (gate.lacksNodeNames()) {
        LOG.error(AccessGate.NEEDS_NODE_NAMES);
      } else {
        LOG.warn(
            "access control is on without TLS, so anyone who can reach the client or Raft port"
                + " can bypass it by acting as a node");
      }
    }
  }

  private CompletableFuture<Boolean> isOnAt(NodeAddress peer) {
    return CompletableFuture.supplyAsync(
        () -> node.peers().of(peer).filter(GetNodeResponse::getAccessControl).isPresent(),
        node.blocking());
  }

  /** The leader calls itself too, because these operations are rare. */
  private CompletableFuture<?> audit(RecordAuditRequest request) {
    ConsensusStatus status = node.consensus().status();
    return CompletableFuture.runAsync(
        () ->
            node.peers()
                .recordAudit(
                    status.leaderId().flatMap(id -> Writes.clientAddress(status, id)).orElseThrow(),
                    request.toBuilder().setClusterId(node.clusterKey().get()).build()),
        node.blocking());
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
