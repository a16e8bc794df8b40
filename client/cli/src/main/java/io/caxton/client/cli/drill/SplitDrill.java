package io.caxton.client.cli.drill;

import io.caxton.v1.IncidentKind;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NoteDrillRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

@Command(
    name = "split",
    description =
        "Simulates a network partition that isolates the leader, and measures the recovery.",
    footer = {"", "Example:", "  caxton drill split --yes"})
final class SplitDrill extends Drill {
  /** The nodes end it by themselves then, whatever becomes of this command. */
  private static final Duration CUT_MAX = Duration.ofSeconds(30);

  @Override
  String plan() {
    return "This drill isolates "
        + votersToSpare().getFirst().getNodeId()
        + " until the other nodes detect the partition, for at most 30 s. Requests wait until a new"
        + " leader is elected.";
  }

  @Override
  void cause(NoteDrillRequest.Builder note) {
    String alone = leader.getNodeId();
    try {
      join(cut(CUT_MAX));
      note.addIncidentIds(awaitElection());
      awaitRow(
          "the cluster did not detect the loss of " + alone,
          row ->
              row.getKind() != IncidentKind.INCIDENT_KIND_LEADER_LOST
                  && row.getSubject().equals(alone));
    } finally {
      cut(Duration.ZERO).exceptionally(endsByItself -> null).join();
    }
    note.addIncidentIds(awaitEnded(IncidentKind.INCIDENT_KIND_HEALED, alone));
  }

  private CompletableFuture<Void> cut(Duration time) {
    List<String> all = leader.getMembersList().stream().map(NodeAddress::getNodeId).toList();
    List<String> alone = List.of(leader.getNodeId());
    return CompletableFuture.allOf(
        leader.getMembersList().stream()
            .map(
                member ->
                    client
                        .cluster()
                        .node(member.getClientAddress())
                        .cutOff(alone.contains(member.getNodeId()) ? all : alone, time))
            .toArray(CompletableFuture[]::new));
  }
}
