package io.caxton.client.cli.cluster;

import com.google.protobuf.Message;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClusterNode;
import io.caxton.client.NodeStatus;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Parameters;

/** A command that every node answers for itself. */
abstract class EachNode<R extends Message> extends ClientCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..*",
      description = "The ids of the nodes to include (default: all nodes).")
  private List<String> names = List.of();

  /** Asks one; {@code position} is the lowest of which every node can say something. */
  abstract CompletableFuture<R> ask(ClusterNode node, long position);

  abstract Table table();

  abstract void row(Table table, String node, R answer);

  @Override
  public final int run(CaxtonClient client) {
    List<NodeStatus> nodes =
        join(client.cluster().status()).stream().filter(this::isMeant).toList();
    long position =
        nodes.stream()
            .flatMap(node -> node.view().stream())
            .mapToLong(view -> view.getPosition())
            .max()
            .orElse(0);
    Map<String, CompletableFuture<R>> calls = new LinkedHashMap<>();
    for (NodeStatus node : nodes) {
      calls.put(name(node), ask(client.cluster().node(node.address()), position));
    }
    for (String name : names) {
      if (!calls.containsKey(name)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND, "no node '" + name + "' responded", "See: caxton cluster status");
      }
    }
    return show(calls);
  }

  private int show(Map<String, CompletableFuture<R>> calls) {
    List<Object> objects = new ArrayList<>();
    Table table = table();
    int exitCode = ExitCode.OK;
    for (Map.Entry<String, CompletableFuture<R>> call : calls.entrySet()) {
      Map<String, Object> object = new LinkedHashMap<>();
      object.put("node_id", call.getKey());
      try {
        R answer = join(call.getValue());
        object.putAll(ProtoJson.of(answer));
        row(table, call.getKey(), answer);
      } catch (CaxtonException failure) {
        object.put("failure", failure.getMessage());
        err().println("caxton: " + call.getKey() + ": " + failure.getMessage());
        exitCode = ExitCode.FAILED;
      }
      objects.add(object);
    }
    print(() -> Map.of("nodes", objects), () -> table);
    return exitCode;
  }

  private boolean isMeant(NodeStatus node) {
    return names.isEmpty() || names.contains(name(node));
  }

  /** Who does not answer is known by address only. */
  private static String name(NodeStatus node) {
    return node.view().map(view -> view.getNodeId()).orElse(node.address());
  }
}
