package io.caxton.jepsen.bench.compare;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.start.ColdLoad;
import io.caxton.jepsen.bench.start.Lap;
import io.caxton.jepsen.bench.start.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "compare",
    description =
        "Runs the same task cycles on new clusters of Caxton and of RabbitMQ's quorum queues,"
            + " alternately.",
    footer = {
      "",
      "Ratios are Caxton's figure by RabbitMQ's. RabbitMQ answers no ack: its cycle ends when the"
          + " ack is sent.",
      "",
      "Examples:",
      "  caxton bench compare",
      "  caxton bench compare --rate 1000      latency at a fixed load"
    })
public final class CompareBench extends Bench {
  private static final int BAR_WIDTH = 30;

  @Mixin private ColdLoad load;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Runs of each (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--rabbitmq-server",
      paramLabel = "FILE",
      defaultValue = "/usr/lib/rabbitmq/bin/rabbitmq-server",
      description = "RabbitMQ's own start script (default: ${DEFAULT-VALUE}).")
  private Path rabbitServer;

  private final List<ColdLoad.Ran> caxton = new ArrayList<>();
  private final List<ColdLoad.Ran> rabbit = new ArrayList<>();
  private final BenchReport report = new BenchReport("compare");
  private final Table picture = new Table("", "", ">", "");

  @Override
  public Integer call() throws IOException, InterruptedException {
    load.check(options);
    Range.check("--rounds", rounds, 1, 100);
    if (!Files.isRegularFile(rabbitServer) || !Files.isExecutable(rabbitServer)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "there is no program " + rabbitServer,
          "Install RabbitMQ (Debian: apt-get install rabbitmq-server), or give --rabbitmq-server.");
    }
    for (int round = 1; round <= rounds; round++) {
      round(round);
    }
    compare("cold", Timeline::cold);
    compare("warm", Timeline::warm);
    say(picture.toString());
    List<ColdLoad.Ran> all = Stream.concat(caxton.stream(), rabbit.stream()).toList();
    report.put("failed", all.stream().mapToLong(ColdLoad.Ran::failed).sum());
    return print(report, all.stream().flatMap(ran -> ran.stored().stream()).toList());
  }

  private void round(int round) throws IOException, InterruptedException {
    say("round " + round + " of " + rounds + ": Caxton");
    try (BenchHome home = BenchHome.open(options)) {
      caxton.add(load.run(home, options.payload(3), this::say));
      home.client().close();
      home.cluster().killAll();
      say("round " + round + " of " + rounds + ": RabbitMQ");
      RabbitCluster cluster =
          new RabbitCluster(rabbitServer.toAbsolutePath(), home.own().dir(), home.own().children());
      cluster.start(options.nodes);
      try (RabbitWork work = new RabbitWork(cluster, options.payload(3), load.inFlight)) {
        rabbit.add(load.run(work, cluster.pids(), this::say));
      }
    }
  }

  private void compare(String when, Function<Timeline, Lap> lap) {
    figure(when + "_per_second", run -> lap.apply(run).perSecond());
    figure(when + "_server_cpu_micros_each", run -> lap.apply(run).cpuMicrosEach());
    figure(when + "_p50_millis", run -> lap.apply(run).millis(50));
    figure(when + "_p99_millis", run -> lap.apply(run).millis(99));
  }

  private void figure(String name, ToDoubleFunction<Timeline> figure) {
    double ours = 0;
    double theirs = 0;
    DoubleSummaryStatistics ratios = new DoubleSummaryStatistics();
    for (int round = 0; round < rounds; round++) {
      double our = figure.applyAsDouble(caxton.get(round).timeline());
      double their = figure.applyAsDouble(rabbit.get(round).timeline());
      ours += our / rounds;
      theirs += their / rounds;
      ratios.accept(our / their);
    }
    report.put(
        name,
        Json.object(
            "caxton",
            BenchReport.rounded(ours),
            "rabbitmq",
            BenchReport.rounded(theirs),
            "ratio",
            BenchReport.rounded(ours / theirs),
            "ratio_min",
            BenchReport.rounded(ratios.getMin()),
            "ratio_max",
            BenchReport.rounded(ratios.getMax())));
    bar(name, "Caxton", ours, Math.max(ours, theirs));
    bar("", "RabbitMQ", theirs, Math.max(ours, theirs));
  }

  private void bar(String name, String who, double value, double most) {
    picture.row(
        name,
        who,
        BenchReport.rounded(value),
        "█".repeat((int) Math.ceil(value / most * BAR_WIDTH)));
  }
}
