package io.caxton.jepsen.bench.workflow;

import com.rabbitmq.client.Connection;
import io.caxton.client.cluster.FreePorts;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.Json;
import io.caxton.jepsen.bench.sequential.HttpConnection;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Restate nodes on loopback that sync their log on a majority, and a service in Node.js or Python.
 */
final class RestateSystem implements WorkflowSystem {
  /** Keep the version equal to the one in .ci/lint/package.json. */
  private static final String SDK = "@restatedev/restate-sdk@1.17.2";

  private static final String SERVER_VERSION = "1.7.12";
  private static final String HANDLER = "/chain/run";
  private static final Pattern LEADS =
      Pattern.compile("(?m)^restate_num_active_partition_leaders\\S* [1-9]");
  private static final String CONFIG =
      """
      node-name = "r%d"
      auto-provision = %b
      default-num-partitions = %d
      default-replication = %d
      disable-telemetry = true
      log-filter = "warn"
      listen-mode = "tcp"
      bind-ip = "127.0.0.1"
      advertised-host = "127.0.0.1"
      bind-port = %d
      admin.bind-address = "127.0.0.1:%d"
      ingress.bind-address = "127.0.0.1:%d"
      metadata-client.addresses = %s
      log-server.rocksdb-disable-wal-fsync = false
      worker.invoker.concurrent-invocations-limit = 10000
      """;

  private record NodePorts(int peer, int admin, int ingress) {}

  private final int partitions;
  private final List<NodePorts> nodes;
  private final List<LoggedProcess> servers = new ArrayList<>();
  private final List<NodePorts> leaders = new ArrayList<>();
  private final LoggedProcess worker;

  RestateSystem(
      RivalPrograms programs, WorkerSdk sdk, TemporaryCluster place, int nodeCount, int partitions)
      throws IOException, InterruptedException {
    this.partitions = partitions;
    FreePorts free = new FreePorts();
    nodes =
        Stream.generate(() -> new NodePorts(free.next(), free.next(), free.next()))
            .limit(nodeCount)
            .toList();
    Path server = install(programs);
    for (int i = 0; i < nodeCount; i++) {
      Path config = Files.writeString(place.dir().resolve("restate-" + i + ".toml"), config(i));
      servers.add(
          LoggedProcess.start(
              place,
              "restate-" + i,
              LoggedProcess.isolated(
                  place, List.of(server.toString(), "--config-file", config.toString()))));
    }
    int workerPort = free.next();
    worker =
        sdk.isPython()
            ? sdk.start(programs, place, "restate", List.of("" + workerPort))
            : programs.startWorker(place, SDK, "restate.mjs", workerPort);
    awaitPost(0, nodes.getFirst().admin, "/deployments", Json.of(Map.of("uri", url(workerPort))));
    for (int i = 0; i < nodeCount; i++) {
      awaitPost(i, nodes.get(i).ingress, HANDLER, "\"1:1:STEPS:0:\"");
    }
  }

  /**
   * Returns the server binary. The platform's package is used because its wrapper depends on an
   * analytics package.
   */
  static Path install(RivalPrograms programs) throws IOException {
    String server =
        "@restatedev/restate-server-"
            + Shell.run(programs.node(), "-p", "process.platform + '-' + process.arch");
    programs.install(SDK);
    return programs
        .install(server + "@" + SERVER_VERSION)
        .resolve("node_modules/" + server + "/bin/restate-server");
  }

  private String config(int index) {
    NodePorts own = nodes.get(index);
    return String.format(
        Locale.ROOT,
        CONFIG,
        index,
        index == 0,
        partitions,
        nodes.size() / 2 + 1,
        own.peer,
        own.admin,
        own.ingress,
        Json.of(nodes.stream().map(node -> url(node.peer)).toList()));
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private void awaitPost(int node, int port, String path, String json)
      throws IOException, InterruptedException {
    try (HttpConnection connection = new HttpConnection(port)) {
      servers.get(node).await(() -> !connection.post(path, "", json).isEmpty());
    }
  }

  @Override
  public Map<String, Object> prepare(WorkflowCase work) throws IOException, InterruptedException {
    servers.getFirst().await(this::findLeaders);
    return Json.object("partitions", partitions);
  }

  /** Callers use the nodes that lead partitions, as Caxton's client uses its leader. */
  private boolean findLeaders() throws IOException {
    leaders.clear();
    for (NodePorts node : nodes) {
      try (HttpConnection connection = new HttpConnection(node.peer)) {
        if (LEADS.matcher(connection.get("/metrics")).find()) {
          leaders.add(node);
        }
      }
    }
    return !leaders.isEmpty();
  }

  @Override
  public Connection connect(WorkflowCase work, int caller) {
    int port = leaders.get(caller % leaders.size()).ingress;
    HttpConnection http = new HttpConnection(port);
    HttpConnection signals = new HttpConnection(port);
    return new Connection() {
      @Override
      public String run(String input) throws IOException {
        String quoted = http.post(HANDLER, "", '"' + input + '"');
        return quoted.substring(1, quoted.length() - 1);
      }

      @Override
      public void close() throws IOException {
        http.close();
        signals.close();
      }

      @Override
      public void signal(String awakeable, String text) throws IOException {
        signals.post("/restate/awakeables/" + awakeable + "/resolve", "", '"' + text + '"');
      }
    };
  }

  @Override
  public List<Long> serverPids() {
    return servers.stream().map(LoggedProcess::pid).toList();
  }

  @Override
  public long workerPid() {
    return worker.pid();
  }
}
