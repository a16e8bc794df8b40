package io.caxton.client.cli.drill;

import io.caxton.client.cli.cluster.NodeShell;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NoteDrillRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills servers, and has them started again. */
abstract class KillDrill extends Drill {
  @Option(
      names = "--command",
      paramLabel = "SHELL",
      description =
          "The shell command that kills one node. It runs on this machine with $NODE set to the"
              + " node's id and $HOST to its host. A service manager must restart the node. Not"
              + " needed for a local cluster.")
  private String command;

  private Optional<LocalCluster> local = Optional.empty();

  abstract List<NodeAddress> victims();

  /** While they are dead. */
  abstract void awaitLoss(NoteDrillRequest.Builder note);

  abstract long awaitReturn();

  @Override
  String plan() throws IOException {
    List<NodeAddress> victims = victims();
    if (command == null && !connection.remote()) {
      local = LocalCluster.open(connection.dir());
    }
    if (command == null && local.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--command is required, because the cluster is not a local cluster in --dir",
          "Give a command that kills one node: --command 'ssh $HOST systemctl kill -s KILL"
              + " caxton'");
    }
    return "This drill kills "
        + victims.stream().map(NodeAddress::getNodeId).collect(Collectors.joining(", "))
        + " to simulate a crash, and waits for the restart.";
  }

  @Override
  final void cause(NoteDrillRequest.Builder note) throws IOException, InterruptedException {
    Thread atCtrlC = new Thread(this::undo, "caxton-undo");
    Runtime.getRuntime().addShutdownHook(atCtrlC);
    try {
      kill();
      awaitLoss(note);
    } finally {
      undo();
      Runtime.getRuntime().removeShutdownHook(atCtrlC);
    }
    note.addIncidentIds(awaitReturn());
  }

  private synchronized void kill() throws IOException, InterruptedException {
    for (NodeAddress victim : victims()) {
      if (local.isPresent()) {
        local.get().node(victim.getNodeId()).kill();
        continue;
      }
      Optional<String> failure = NodeShell.run(command, victim, within);
      if (failure.isPresent()) {
        throw new CommandFailure(ExitCode.FAILED, failure.get(), "See 'caxton cluster status'.");
      }
    }
  }

  private synchronized void undo() {
    try {
      if (local.isPresent()) {
        local.get().startAll();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Command(
      name = "node",
      description = "Kills a follower and measures its recovery.",
      footer = {"", "Example:", "  caxton drill node --yes"})
  static class OfNode extends KillDrill {
    @Override
    List<NodeAddress> victims() {
      return List.of(votersToSpare().getLast());
    }

    final String victim() {
      return victims().getFirst().getNodeId();
    }

    @Override
    void awaitLoss(NoteDrillRequest.Builder note) {
      awaitRow(
          "the cluster did not detect the loss of " + victim(),
          row ->
              row.getKind() == IncidentKind.INCIDENT_KIND_NODE_LOST
                  && row.getSubject().equals(victim()));
    }

    @Override
    long awaitReturn() {
      return awaitEnded(IncidentKind.INCIDENT_KIND_NODE_LOST, victim());
    }
  }

  @Command(
      name = "leader",
      description = "Kills the leader, and measures the failover and the node's recovery.",
      footer = {"", "Example:", "  caxton drill leader --yes"})
  static final class OfLeader extends OfNode {
    @Override
    List<NodeAddress> victims() {
      return List.of(votersToSpare().getFirst());
    }

    @Override
    String plan() throws IOException {
      return super.plan() + " Requests wait until a new leader is elected.";
    }

    @Override
    void awaitLoss(NoteDrillRequest.Builder note) {
      note.addIncidentIds(awaitElection());
      super.awaitLoss(note);
    }
  }

  @Command(
      name = "all",
      description =
          "Kills every node and measures the cluster's recovery. The cluster is unavailable until"
              + " it restarts.",
      footer = {"", "Example:", "  caxton drill all --yes"})
  static final class OfAll extends KillDrill {
    @Override
    List<NodeAddress> victims() {
      return leader.getMembersList();
    }

    @Override
    String plan() throws IOException {
      return super.plan() + " The cluster is unavailable until then.";
    }

    @Override
    void awaitLoss(NoteDrillRequest.Builder note) {}

    @Override
    long awaitReturn() {
      return awaitEnded(IncidentKind.INCIDENT_KIND_RESTARTED, "");
    }
  }
}
