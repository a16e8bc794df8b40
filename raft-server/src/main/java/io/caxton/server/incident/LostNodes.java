package io.caxton.server.incident;

import io.caxton.server.consensus.Follower;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.NodeAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Follows each member that falls silent until it serves again, also for an earlier leader. */
final class LostNodes {
  /** Longer than a pause of a collector. */
  private static final long SILENCE_MILLIS = 2_000;

  private static final long LOOK_MILLIS = 50;

  private final Reporter reporter;
  private final Reporter.Node node;
  private final Map<String, CompletableFuture<Void>> followed = new HashMap<>();

  LostNodes(Reporter reporter) {
    this.reporter = reporter;
    node = reporter.node();
    for (Incident row : reporter.open(IncidentKind.INCIDENT_KIND_NODE_LOST)) {
      followed.put(row.getSubject(), reporter.follow(() -> awaitReturn(row.toBuilder())));
    }
  }

  /** From one thread. */
  void look() {
    followed.values().removeIf(CompletableFuture::isDone);
    node.consensus()
        .followers()
        .forEach(
            (id, follower) -> {
              if (follower.silenceMillis() > SILENCE_MILLIS && member(id).isPresent()) {
                followed.computeIfAbsent(
                    id, unseen -> reporter.follow(() -> lost(id, follower.silenceMillis())));
              }
            });
  }

  private void lost(String id, long silenceMillis) {
    Incident.Builder row =
        reporter.row(IncidentKind.INCIDENT_KIND_NODE_LOST, id, silenceMillis).setOpen(true);
    row.getPhasesBuilder().setDiscoveryMillis(silenceMillis);
    reporter.record(row);
    awaitReturn(row);
  }

  private void awaitReturn(Incident.Builder row) {
    String id = row.getSubject();
    long hadIndex =
        follower(id)
            .map(Follower::matchIndex)
            .filter(index -> index > 0)
            .orElseGet(this::committed);
    // A new leader counts silence from its election: only an entry that the node has shows that it
    // is there.
    await(
        id,
        () ->
            follower(id)
                .filter(one -> one.silenceMillis() < SILENCE_MILLIS && one.matchIndex() > 0)
                .isPresent());
    long answeredAt = Reporter.nowMillis();
    long target = committed();
    await(id, () -> follower(id).filter(one -> one.matchIndex() >= target).isPresent());
    long caughtUpAt = Reporter.nowMillis();
    await(id, () -> view(id).filter(GetNodeResponse::getReady).isPresent());
    long servesAt = Reporter.nowMillis();
    long sinceLoss = Math.max(0, node.wallClock().getAsLong() - row.getBeganWallMillis());
    long sinceNoticed = Math.max(0, sinceLoss - row.getPhases().getDiscoveryMillis());
    long returning = servesAt - answeredAt;
    Optional<Long> uptime = view(id).map(GetNodeResponse::getUptimeMillis);
    if (member(id).isEmpty()) {
      row.setRemark("the node was removed from the cluster");
    } else if (uptime.orElse(0L) > sinceLoss) {
      row.setKind(IncidentKind.INCIDENT_KIND_HEALED);
    } else {
      returning = Math.max(returning, Math.min(uptime.orElse(0L), sinceNoticed));
    }
    row.getPhasesBuilder()
        .setReconciliationMillis(returning - (servesAt - caughtUpAt))
        .setResumptionMillis(servesAt - caughtUpAt);
    reporter.record(
        row.setOpen(false)
            .setAwayMillis(Math.max(0, sinceNoticed - returning))
            .setEntries(uptime.isEmpty() ? 0 : Math.max(0, target - hadIndex)));
  }

  private void await(String id, BooleanSupplier reached) {
    while (!id.equals(node.id()) && member(id).isPresent() && !reached.getAsBoolean()) {
      reporter.pause(LOOK_MILLIS);
    }
  }

  private long committed() {
    return node.consensus().status().commitIndex();
  }

  private Optional<Follower> follower(String id) {
    return Optional.ofNullable(node.consensus().followers().get(id));
  }

  private Optional<NodeAddress> member(String id) {
    return node.consensus().status().members().stream()
        .filter(one -> one.getNodeId().equals(id))
        .findFirst();
  }

  private Optional<GetNodeResponse> view(String id) {
    return member(id).flatMap(node.peers()::of);
  }
}
