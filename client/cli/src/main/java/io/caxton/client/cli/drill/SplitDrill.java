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
    description = "Cuts the leader off from the other nodes.",
    footer = {"", "Example:", "  caxton drill split --yes"})
final class SplitDrill extends Drill {
  /** The nodes end it by themselves then, whatever becomes of this command. */
  private static final Duration CUT_MAX = Duration.ofSeconds(30);

  @Override
  String plan() {
    return "Cuts "
        + votersToSpare().getFirst().getNodeId()
        + " off from the others until they miss it, for 30 s at most. Calls wait for an election.";
  }

  @Override
  void cause(NoteDrillRequest.Builder note) {
    String alone = leader.getNodeId();
    try {
      join(cut(CUT_MAX));
      note.addIncidentIds(awaitElection());
      awaitRow(
          "nobody misses " + alone,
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
