package io.caxton.jepsen.bench.compare;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.OpenLoop;
import io.caxton.jepsen.bench.outage.LeaderKills;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.start.ColdLoad;
import io.caxton.jepsen.bench.start.Lap;
import io.caxton.jepsen.bench.task.ReadWork;
import io.caxton.jepsen.bench.task.SubmitWork;
import io.caxton.jepsen.bench.task.Work;
import io.caxton.v1.ReadOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "compare",
    description = {
      "Compares Caxton with RabbitMQ or etcd by alternating the same workload on new clusters.",
      "Task cycles (submit, claim, complete) are compared with RabbitMQ's quorum queues. Writes,"
          + " reads and failover are compared with etcd. The other system must be installed."
    },
    footer = {
      "",
      "Each ratio is Caxton's figure divided by the other system's. RabbitMQ does not confirm"
          + " consumer acknowledgements, so its cycle ends when the acknowledgement is sent. A"
          + " write is a task submission in Caxton and a put of a new key in etcd. Reads are"
          + " linearizable. Caxton's client batches concurrent calls unless --no-gather is given;"
          + " the etcd client does not.",
      "",
      "Examples:",
      "  caxton bench compare",
      "  caxton bench compare --rate 1000      # latency at a fixed load",
      "  caxton bench compare --work failover"
    })
public final class CompareBench extends Bench {
  private static final int KILLS_A_ROUND = 5;
  private static final int WRITES_BETWEEN_KILLS_PER_SECOND = 500;
  private static final long DRAIN_MILLIS = 60_000;
  private static final Duration PATIENT = Duration.ofSeconds(30);

  /** A member of etcd without a leader keeps a call until its deadline. */
  private static final Duration IMPATIENT = Duration.ofMillis(100);

  enum Kind {
    CYCLES,
    WRITES,
    READS,
    FAILOVER
  }

  private interface Kill {
    long outageMillis() throws IOException, InterruptedException;
  }

  @Mixin private ColdLoad load;

  @Option(
      names = "--work",
      paramLabel = "KIND",
      defaultValue = "cycles",
      description =
          "The workload to compare: cycles, writes, reads or failover (default: ${DEFAULT-VALUE}).")
  private Kind kind;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "The number of times to measure each system (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--rabbitmq-server",
      paramLabel = "FILE",
      defaultValue = "/usr/lib/rabbitmq/bin/rabbitmq-server",
      description = "The path of RabbitMQ's start script (default: ${DEFAULT-VALUE}).")
  private Path rabbitServer;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      defaultValue = "/usr/bin/etcd",
      description = "The path of the etcd server binary (default: ${DEFAULT-VALUE}).")
  private Path etcd;

  private final List<Stored> stored = new ArrayList<>();
  private long failed;

  @Override
  public Integer call() throws IOException, InterruptedException {
    load.check(options);
    Range.check("--rounds", rounds, 1, 100);
    if (kind == Kind.FAILOVER) {
      Range.check("--nodes of a failover", options.nodes, 3, 9);
    }
    String rival = kind == Kind.CYCLES ? "RabbitMQ" : "etcd";
    if (kind == Kind.CYCLES) {
      require(rabbitServer, rival, "rabbitmq-server", "--rabbitmq-server");
    } else {
      require(etcd, rival, "etcd-server", "--etcd");
    }
    SideBySide comparison = new SideBySide(rival);
    for (int round = 1; round <= rounds; round++) {
      say("round " + round + " of " + rounds + ": Caxton");
      try (BenchHome home = BenchHome.open(options)) {
        Map<String, Double> ours = onCaxton(home);
        home.client().close();
        home.cluster().killAll();
        say("round " + round + " of " + rounds + ": " + rival);
        comparison.add(ours, kind == Kind.CYCLES ? onRabbitMq(home.own()) : onEtcd(home.own()));
      }
    }
    say(comparison.picture());
    return print(comparison.report().put("failed", failed), stored);
  }

  private static void require(Path program, String name, String debian, String flag) {
    if (!Files.isRegularFile(program) || !Files.isExecutable(program)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "no executable was found at " + program,
          "Install %s (Debian: apt-get install %s), or give %s.".formatted(name, debian, flag));
    }
  }

  private Map<String, Double> onCaxton(BenchHome home) throws IOException, InterruptedException {
    home.own();
    CaxtonClient client = home.client();
    ByteString payload = options.payload(3);
    return switch (kind) {
      case CYCLES -> figures(load.run(home, payload, this::say));
      case WRITES -> run(new SubmitWork(client, payload, 1), home.pids());
      case READS ->
          run(new ReadWork(client, ReadOptions.getDefaultInstance(), payload), home.pids());
      case FAILOVER -> {
        try (CaxtonClient prober = home.newClient().build()) {
          LeaderKills kills = new LeaderKills(home, prober);
          yield outages(new SubmitWork(client, payload, 1), () -> kills.kill().outageMillis());
        }
      }
    };
  }

  private Map<String, Double> onRabbitMq(TemporaryCluster place)
      throws IOException, InterruptedException {
    RabbitCluster cluster =
        new RabbitCluster(rabbitServer.toAbsolutePath(), place.dir(), place.children());
    cluster.start(options.nodes);
    try (RabbitWork work = new RabbitWork(cluster, options.payload(3), load.inFlight)) {
      return run(work, cluster.pids());
    }
  }

  private Map<String, Double> onEtcd(TemporaryCluster place)
      throws IOException, InterruptedException {
    EtcdCluster cluster =
        new EtcdCluster(etcd.toAbsolutePath(), place.dir(), place.children(), options.nodes);
    try (EtcdClient client =
        new EtcdClient(cluster.ports(), kind == Kind.FAILOVER ? IMPATIENT : PATIENT)) {
      cluster.start(client);
      ByteString payload = options.payload(3);
      Work work =
          kind == Kind.READS ? EtcdWork.reads(client, payload) : EtcdWork.writes(client, payload);
      return kind == Kind.FAILOVER
          ? outages(work, () -> cluster.killLeader(client))
          : run(work, cluster.pids());
    }
  }

  private Map<String, Double> run(Work work, List<Long> pids) throws InterruptedException {
    return figures(load.run(work, pids, this::say));
  }

  private Map<String, Double> figures(ColdLoad.Ran ran) {
    stored.addAll(ran.stored());
    failed += ran.failed();
    Map<String, Double> figures = new LinkedHashMap<>();
    add(figures, "cold", ran.timeline().cold());
    add(figures, "warm", ran.timeline().warm());
    return figures;
  }

  private static void add(Map<String, Double> figures, String when, Lap lap) {
    figures.put(when + "_per_second", lap.perSecond());
    figures.put(when + "_server_cpu_micros_each", lap.cpuMicrosEach());
    figures.put(when + "_p50_millis", lap.millis(50));
    figures.put(when + "_p99_millis", lap.millis(99));
  }

  private Map<String, Double> outages(Work writes, Kill kill)
      throws IOException, InterruptedException {
    Loop loop = new OpenLoop(10_000, WRITES_BETWEEN_KILLS_PER_SECOND);
    loop.start(writes::slot);
    long[] millis = new long[KILLS_A_ROUND];
    try {
      for (int i = 0; i < millis.length; i++) {
        millis[i] = kill.outageMillis();
        say("killed the leader; service resumed after " + millis[i] + " ms");
      }
    } finally {
      loop.stop(DRAIN_MILLIS);
    }
    stored.addAll(writes.stored(loop.meter()));
    failed += loop.meter().failed();
    Arrays.sort(millis);
    return Map.of("failover_median_millis", (double) millis[millis.length / 2]);
  }
}
