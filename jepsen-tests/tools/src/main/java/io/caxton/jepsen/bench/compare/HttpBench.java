package io.caxton.jepsen.bench.compare;

import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.sequential.HttpConnection;
import io.caxton.jepsen.bench.sequential.SequentialCaller;
import io.caxton.jepsen.bench.sequential.SequentialLoad;
import io.caxton.jepsen.bench.sequential.SystemComparison;
import io.caxton.jepsen.bench.task.Queues;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "http",
    description = {
      "Compares unbatched HTTP writes with etcd's JSON gateway.",
      "Each connection sends one write at a time to the leader: a task submission in Caxton, and a"
          + " put of a new key in etcd. The default run takes about 6 minutes."
    },
    footer = {
      "",
      "Both systems repeat the first case through a follower, and Caxton with an Idempotency-Key"
          + " header. Exits with code 1 if a write fails or is not stored.",
      "",
      "Examples:",
      "  caxton bench http",
      "  caxton bench http --systems caxton --connections 1000 --json"
    })
public final class HttpBench extends Bench {
  private static final String QUEUE = "bench-http";

  enum SystemName {
    CAXTON,
    ETCD
  }

  /** A write, and a text that only its successful response contains. */
  private record Write(
      int port, int followerPort, String path, LongFunction<String> body, String confirmation) {}

  private record Case(int connections, boolean keyed, boolean follower) {}

  @Mixin private SequentialLoad load;

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "caxton,etcd",
      description = "The systems to measure (default: ${DEFAULT-VALUE}).")
  private Set<SystemName> systems;

  @Option(
      names = "--connections",
      paramLabel = "N",
      split = ",",
      defaultValue = "64,1000",
      description = "The numbers of connections to measure (default: ${DEFAULT-VALUE}).")
  private List<Integer> connections;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      defaultValue = "etcd",
      description = "The etcd server binary (default: etcd on the PATH).")
  private String etcd;

  private final SystemComparison comparison = new SystemComparison();

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.checkOwnCluster();
    load.check();
    connections.forEach(count -> Range.check("--connections", count, 1, 10_000));
    if (systems.contains(SystemName.ETCD) && !Shell.attempt(etcd, "--version").ok()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "cannot run " + etcd,
          "Install etcd (Debian: apt-get install etcd-server), or give --etcd or --systems"
              + " caxton.");
    }
    String payload = Base64.getEncoder().encodeToString(options.payload(3).toByteArray());
    List<Stored> stored = new ArrayList<>();
    for (SystemName system : systems) {
      stored.add(system == SystemName.CAXTON ? onCaxton(payload) : onEtcd(payload));
    }
    return comparison.print(this, "http", stored);
  }

  private Stored onCaxton(String payload) throws IOException, InterruptedException {
    try (BenchHome home = BenchHome.open(options)) {
      String leader = home.readiness().awaitLeader(Duration.ofMinutes(1)).getNodeId();
      String body = "{\"tasks\":[{\"queue\":\"%s\",\"payload\":\"%s\"}]}".formatted(QUEUE, payload);
      Write write =
          new Write(
              home.cluster().node(leader).place().adminPort(),
              home.cluster().nodes().stream()
                  .filter(node -> !node.id().equals(leader))
                  .mapToInt(node -> node.place().adminPort())
                  .findFirst()
                  .orElse(0),
              "/v1/tasks/submit",
              number -> body,
              "\"submitted\"");
      return new Stored(
          "submits",
          measure(SystemComparison.CAXTON, write, home.pids()),
          Queues.count(home.client(), QUEUE));
    }
  }

  private Stored onEtcd(String payload) throws IOException, InterruptedException {
    try (TemporaryCluster place = options.placeForRival()) {
      EtcdCluster cluster =
          new EtcdCluster(Path.of(etcd), place.dir(), place.children(), options.nodes);
      try (EtcdClient client = new EtcdClient(cluster.ports(), Duration.ofMinutes(1))) {
        cluster.start(client);
        int leader = cluster.awaitLeader(client);
        Write write =
            new Write(
                cluster.ports().get(leader),
                cluster.ports().get((leader + 1) % options.nodes),
                "/v3/kv/put",
                number -> "{\"key\":\"" + etcdKey(number) + "\",\"value\":\"" + payload + "\"}",
                "\"revision\"");
        return new Stored("puts", measure("etcd", write, cluster.pids()), client.count("k", "l"));
      }
    }
  }

  private static String etcdKey(long number) {
    return Base64.getEncoder().encodeToString(("k" + number).getBytes(StandardCharsets.UTF_8));
  }

  /** Runs all cases and returns the number of acknowledged writes. */
  private long measure(String system, Write write, List<Long> pids)
      throws IOException, InterruptedException {
    List<Case> cases = new ArrayList<>();
    connections.forEach(count -> cases.add(new Case(count, false, false)));
    if (system.equals(SystemComparison.CAXTON)) {
      cases.add(1, new Case(connections.getFirst(), true, false));
    }
    if (options.nodes > 1) {
      cases.add(new Case(connections.getFirst(), false, true));
    }
    long acknowledged = 0;
    for (int i = 0; i < cases.size(); i++) {
      Case work = cases.get(i);
      Map<String, Object> workload =
          Json.object(
              "nodes",
              options.nodes,
              "connections",
              work.connections,
              "target",
              work.follower ? "follower" : "leader");
      Map<String, Object> variant = Json.object("idempotency_key", work.keyed);
      say(
          system
              + ": "
              + SystemComparison.describe(workload)
              + " "
              + SystemComparison.describe(variant));
      // A follower has served no request so far, and needs its own warm-up.
      SequentialLoad.Outcome outcome =
          load.run(
              Stream.generate(() -> caller(write, work)).limit(work.connections).toList(),
              i == 0 || work.follower,
              false,
              pids,
              List.of());
      comparison.add(system, workload, variant, outcome);
      acknowledged += outcome.verified();
    }
    return acknowledged;
  }

  private static SequentialCaller caller(Write write, Case work) {
    HttpConnection connection = new HttpConnection(work.follower ? write.followerPort : write.port);
    return new SequentialCaller() {
      @Override
      public void call(long number) throws IOException {
        String headers =
            work.keyed
                ? "Idempotency-Key: "
                    + new UUID(ThreadLocalRandom.current().nextLong(), number)
                    + "\r\n"
                : "";
        String response = connection.post(write.path, headers, write.body.apply(number));
        if (!response.contains(write.confirmation)) {
          throw new IOException("the write was rejected: " + response);
        }
      }

      @Override
      public void close() throws IOException {
        connection.close();
      }
    };
  }
}
