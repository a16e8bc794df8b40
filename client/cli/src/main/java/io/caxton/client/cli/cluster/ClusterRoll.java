package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Text;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "roll",
    description =
        "Performs a rolling restart or upgrade, one node at a time with the leader last. Waits for"
            + " every member to catch up before each restart.",
    footer = {
      "",
      "Examples:",
      "  caxton cluster roll",
      "  caxton cluster roll --command 'ssh $HOST systemctl restart caxton'"
    })
final class ClusterRoll extends ClientCommand {
  private static final long PAUSE_MILLIS = 100;

  @Option(
      names = "--command",
      paramLabel = "SHELL",
      description =
          "The shell command that restarts one node. It runs on this machine with $NODE set to the"
              + " node's id and $HOST to its host. Not needed for a local cluster.")
  private String command;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.class,
      description =
          "How long to wait for each node to restart and catch up (default: ${DEFAULT-VALUE}).")
  private Duration wait;

  private final List<String> done = new ArrayList<>();
  private CaxtonClient client;
  private List<NodeAddress> members;

  @Override
  public int run(CaxtonClient through) throws IOException, InterruptedException {
    client = through;
    if (command == null && (connection.remote() || LocalCluster.open(connection.dir()).isEmpty())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--command is required, because the cluster is not a local cluster in --dir",
          "Give a command that restarts one node: --command 'ssh $HOST systemctl restart caxton'");
    }
    try (ServiceGap gap = new ServiceGap(client)) {
      GetNodeResponse leader =
          Readiness.leader(
                  join(client.cluster().status()).stream()
                      .flatMap(node -> node.view().stream())
                      .toList())
              .orElseThrow(() -> doubt("no leader is available"));
      members =
          leader.getMembersList().stream()
              .sorted(Comparator.comparing(member -> member.getNodeId().equals(leader.getNodeId())))
              .toList();
      if (members.stream().filter(member -> !member.getListener()).count() < 3) {
        throw doubt("a cluster with fewer than three voters loses its majority while one restarts");
      }
      for (NodeAddress member : members) {
        roll(member);
      }
      long millis = gap.longestMillis();
      print(
          () -> Json.object("restarted", done, "longest_gap_millis", millis),
          () ->
              Text.plural(done.size(), "node")
                  + " restarted; the longest gap in service was "
                  + Text.millis((double) millis)
                  + ".");
    }
    return ExitCode.OK;
  }

  private void roll(NodeAddress member) throws IOException, InterruptedException {
    awaitAll(connection.timeout());
    if (view(member).filter(view -> view.getRole() == NodeRole.NODE_ROLE_LEADER).isPresent()) {
      join(client.cluster().transferLeadership(Optional.empty()));
    }
    long began = System.nanoTime();
    restart(member);
    await(
        member,
        view -> view.getUptimeMillis() <= (System.nanoTime() - began) / 1_000_000,
        wait,
        "has not responded as a new process");
    done.add(member.getNodeId());
    awaitAll(wait);
    err()
        .printf(
            "%d of %d: %s is back after %s%n",
            done.size(),
            members.size(),
            member.getNodeId(),
            Text.millis((System.nanoTime() - began) / 1e6));
  }

  private void restart(NodeAddress member) throws IOException, InterruptedException {
    if (command == null) {
      LocalCluster cluster = LocalCluster.open(connection.dir()).orElseThrow();
      LocalNode node = cluster.node(member.getNodeId());
      if (!node.stop(wait)) {
        throw doubt(node.id() + " did not stop within --wait");
      }
      cluster.start(node);
      return;
    }
    Optional<String> failure = NodeShell.run(command, member, wait);
    if (failure.isPresent()) {
      throw doubt(failure.get());
    }
  }

  /** Until each member serves, and has applied what any of them has now. */
  private void awaitAll(Duration atMost) throws InterruptedException {
    long position =
        members.stream()
            .flatMap(member -> view(member).stream())
            .mapToLong(GetNodeResponse::getPosition)
            .max()
            .orElse(0);
    for (NodeAddress member : members) {
      await(
          member,
          view -> view.getReady() && view.getPosition() >= position,
          atMost,
          "is not ready");
    }
  }

  private void await(
      NodeAddress member, Predicate<GetNodeResponse> good, Duration atMost, String complaint)
      throws InterruptedException {
    long began = System.nanoTime();
    while (view(member).filter(good).isEmpty()) {
      if (System.nanoTime() - began > atMost.toNanos()) {
        throw doubt(
            member.getNodeId()
                + " "
                + complaint
                + " after "
                + Text.millis((double) atMost.toMillis()));
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  private Optional<GetNodeResponse> view(NodeAddress member) {
    return join(client.cluster().node(member.getClientAddress()).status())
        .view()
        .filter(view -> view.getNodeId().equals(member.getNodeId()));
  }

  private CommandFailure doubt(String why) {
    return new CommandFailure(
        ExitCode.FAILED,
        "the rolling restart stopped: "
            + why
            + "; restarted so far: "
            + (done.isEmpty() ? "none" : String.join(", ", done)),
        "See 'caxton cluster status' and the affected node's log.");
  }
}
