package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.node.Node;
import io.caxton.client.node.NodeChoice;
import io.caxton.v1.AdvanceClockRequest;
import io.caxton.v1.AdvanceClockResponse;
import io.caxton.v1.ChangeMembersRequest;
import io.caxton.v1.ChangeMembersResponse;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.GetScrubRequest;
import io.caxton.v1.GetScrubResponse;
import io.caxton.v1.IncidentsGrpc;
import io.caxton.v1.ListIncidentsRequest;
import io.caxton.v1.ListIncidentsResponse;
import io.caxton.v1.ListReferencesRequest;
import io.caxton.v1.ListReferencesResponse;
import io.caxton.v1.NoteDrillRequest;
import io.caxton.v1.NoteDrillResponse;
import io.caxton.v1.Page;
import io.caxton.v1.RaiseFeatureLevelRequest;
import io.caxton.v1.RaiseFeatureLevelResponse;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReferencesGrpc;
import io.caxton.v1.ResumeClusterRequest;
import io.caxton.v1.ResumeClusterResponse;
import io.caxton.v1.ScrubClusterRequest;
import io.caxton.v1.ScrubClusterResponse;
import io.caxton.v1.TransferLeadershipRequest;
import io.caxton.v1.TransferLeadershipResponse;
import io.caxton.v1.VerifyReplicasRequest;
import io.caxton.v1.VerifyReplicasResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The cluster itself: its nodes and what an operator does with them. */
public final class Cluster {
  /** A large state is read as a whole, by a node that may lag. */
  private static final Duration VERIFY = Duration.ofMinutes(2);

  /** Advancing the clock takes as long as the work that becomes due. */
  private static final Duration ADVANCE = Duration.ofDays(1);

  private final Calls calls;

  Cluster(Calls calls) {
    this.calls = calls;
  }

  /** One node by its client address, host:port. */
  public ClusterNode node(String address) {
    return new ClusterNode(calls, calls.nodes().at(address));
  }

  /** The address of the node that leads, as far as this client knows now. */
  public Optional<String> leaderAddress() {
    return calls.leader().pick().map(Node::address);
  }

  /**
   * Asks every known node for its own view, for at most 2 s. Fails only if the configured addresses
   * belong to different clusters.
   */
  public CompletableFuture<List<NodeStatus>> status() {
    List<CompletableFuture<NodeStatus>> asked = new ArrayList<>();
    for (Node node : calls.nodes().all()) {
      asked.add(new ClusterNode(calls, node).status());
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenRun(() -> requireOneCluster(asked))
        .thenApply(all -> distinct(asked));
  }

  private void requireOneCluster(List<CompletableFuture<NodeStatus>> answered) {
    Map<String, GetNodeResponse> views = new HashMap<>();
    for (CompletableFuture<NodeStatus> one : answered) {
      one.join().view().ifPresent(view -> views.put(one.join().address(), view));
    }
    calls
        .leader()
        .rejection(views)
        .ifPresent(
            mixed -> {
              throw calls.exception(mixed);
            });
  }

  /** A node may be known under two addresses: as it was configured, and as it calls itself. */
  private static List<NodeStatus> distinct(List<CompletableFuture<NodeStatus>> answered) {
    List<NodeStatus> statuses = new ArrayList<>();
    Set<String> ids = new HashSet<>();
    for (CompletableFuture<NodeStatus> one : answered) {
      NodeStatus status = one.join();
      if (status.view().isEmpty() || ids.add(status.view().get().getNodeId())) {
        statuses.add(status);
      }
    }
    return statuses;
  }

  /**
   * Hands leadership over; gives the new leader's id.
   *
   * @param nodeId to this node; empty: to any other
   */
  public CompletableFuture<String> transferLeadership(Optional<String> nodeId) {
    return calls
        .ask(
            calls.leader(),
            ClusterGrpc.getTransferLeadershipMethod(),
            TransferLeadershipRequest.newBuilder().setNodeId(nodeId.orElse("")).build(),
            calls.config().callTimeout().toNanos())
        .thenApply(TransferLeadershipResponse::getLeaderId);
  }

  /** Compares the states of all members at one position. */
  public CompletableFuture<VerifyReplicasResponse> verifyReplicas() {
    return calls.ask(
        calls.leader(),
        ClusterGrpc.getVerifyReplicasMethod(),
        VerifyReplicasRequest.getDefaultInstance(),
        VERIFY.toNanos());
  }

  /**
   * Ends an upgrade: raises the cluster's feature level, after which no older build opens its data;
   * gives the level that holds then.
   *
   * @param level 0: the highest that every member knows
   */
  public CompletableFuture<Integer> raiseFeatureLevel(int level) {
    return calls
        .ask(
            calls.leader(),
            ClusterGrpc.getRaiseFeatureLevelMethod(),
            RaiseFeatureLevelRequest.newBuilder().setLevel(level).build(),
            calls.config().callTimeout().toNanos())
        .thenApply(RaiseFeatureLevelResponse::getFeatureLevel);
  }

  /**
   * Advances the clock of {@code caxton dev --test-mode}, and returns the server's new time once
   * the work that became due is done. Any other server fails the call with {@code
   * TEST_MODE_REQUIRED}.
   */
  public CompletableFuture<Instant> advanceClock(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException(
          "the test clock cannot advance by a negative duration: " + time);
    }
    return advanceClock(AdvanceClockRequest.newBuilder().setMillis(time.toMillis()).build())
        .thenApply(response -> Instant.ofEpochMilli(response.getWallMillis()));
  }

  /** Like {@link #advanceClock(Duration)}, with all options. */
  public CompletableFuture<AdvanceClockResponse> advanceClock(AdvanceClockRequest request) {
    // The first call finds the server. The second is never retried, which would advance twice.
    return calls
        .ask(calls.leader(), ClusterGrpc.getGetNodeMethod(), GetNodeRequest.getDefaultInstance(), 0)
        .thenCompose(
            found ->
                calls.ask(
                    new NodeChoice.At(
                        calls
                            .leader()
                            .pick()
                            .orElseGet(() -> calls.nodes().all().iterator().next())),
                    ClusterGrpc.getAdvanceClockMethod(),
                    request,
                    ADVANCE.toNanos()));
  }

  /** Adds a listener, promotes one, or removes a node. */
  public CompletableFuture<ChangeMembersResponse> changeMembers(ChangeMembersRequest request) {
    return calls.ask(
        calls.leader(),
        ClusterGrpc.getChangeMembersMethod(),
        request,
        calls.config().callTimeout().toNanos());
  }

  /** What befell the cluster and how it came back, the newest first. */
  public CompletableFuture<ListIncidentsResponse> incidents(ReadOptions read) {
    return calls.read(
        IncidentsGrpc.getListIncidentsMethod(),
        ListIncidentsRequest.newBuilder().setRead(read).build(),
        read);
  }

  /**
   * Starts forcing deleted data out of every node's files, and returns the position for {@link
   * #scrubProgress}.
   */
  public CompletableFuture<Long> scrub() {
    return calls
        .ask(
            calls.leader(),
            ClusterGrpc.getScrubClusterMethod(),
            ScrubClusterRequest.getDefaultInstance(),
            0)
        .thenApply(ScrubClusterResponse::getPosition);
  }

  /** Every member's progress with the scrub at this position; 0 means the newest scrub. */
  public CompletableFuture<GetScrubResponse> scrubProgress(long position) {
    // The leader waits this long for a member that does not respond.
    return calls.ask(
        calls.leader(),
        ClusterGrpc.getGetScrubMethod(),
        GetScrubRequest.newBuilder().setPosition(position).build(),
        Duration.ofSeconds(2).toNanos());
  }

  /** Marks incidents as those of a drill. */
  public CompletableFuture<NoteDrillResponse> noteDrill(NoteDrillRequest request) {
    return calls.ask(calls.leader(), ClusterGrpc.getNoteDrillMethod(), request, 0);
  }

  /** Lets a cluster that was restored in the paused state hand out work. */
  public CompletableFuture<ResumeClusterResponse> resume(ResumeClusterRequest request) {
    return calls.ask(calls.leader(), ClusterGrpc.getResumeClusterMethod(), request, 0);
  }

  /**
   * One page of the references that all fleets hold; the first takes as long as reading everything.
   */
  public CompletableFuture<ListReferencesResponse> references(Page page) {
    return calls.ask(
        calls.leader(),
        ReferencesGrpc.getListReferencesMethod(),
        ListReferencesRequest.newBuilder().setPage(page).build(),
        Duration.ofHours(1).toNanos());
  }
}
