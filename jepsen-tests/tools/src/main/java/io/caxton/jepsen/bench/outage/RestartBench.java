package io.caxton.jepsen.bench.outage;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.console.Progress;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.jepsen.bench.loop.ClosedLoop;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.run.Costs;
import io.caxton.jepsen.bench.run.NodeCost;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.task.Queues;
import io.caxton.jepsen.bench.task.SubmitWork;
import io.caxton.v1.Queue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "restart",
    description =
        "Stores many tasks, kills all nodes with SIGKILL and restarts them. Measures the time until"
            + " a linearizable read succeeds, and the nodes' memory use.",
    footer = {"", "Example:", "  caxton bench restart --tasks 1000000"})
public final class RestartBench extends Bench {
  private static final Duration ALL_READY = Duration.ofMinutes(5);
  private static final int CALLS = 4;
  private static final long LOOK_MILLIS = 50;

  @Option(
      names = "--tasks",
      paramLabel = "N",
      defaultValue = "1000000",
      description =
          "The number of pending tasks to store before the restart (default: ${DEFAULT-VALUE}).")
  private long tasks;

  @Option(
      names = "--batch",
      paramLabel = "N",
      defaultValue = "500",
      description = "The number of tasks in each submit request (default: ${DEFAULT-VALUE}).")
  private int batch;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Range.check("--tasks", tasks, 1, 1_000_000_000);
    Range.check("--batch", batch, 1, 1_000);
    try (BenchHome home = BenchHome.open(options)) {
      home.own();
      Costs start = home.costs();
      SubmitWork work = new SubmitWork(home.client(), options.payload(5), batch);
      CaxtonException.join(
          home.client()
              .queues()
              .put(
                  Queue.newBuilder().setName(work.queue()).setTasksMax(Integer.MAX_VALUE).build()));
      Meter meter = load(work);
      Histogram latency = meter.stop();
      Costs loaded = home.costs();
      say(
          Text.count(meter.acked())
              + " tasks stored in "
              + Text.millis(loaded.secondsSince(start) * 1e3)
              + "; killing all servers");

      List<Long> peaks = home.pids().stream().map(NodeCost::peakRssBytes).toList();
      home.cluster().killAll();
      long diskBytes = size(home.cluster().nodes().getFirst().dataDir());
      long began = System.nanoTime();
      home.own().start(home.cluster()::startAll);
      long firstSuccess;
      long count;
      try (CaxtonClient fresh = home.newClient().build()) {
        count = Queues.count(fresh, work.queue());
        firstSuccess = (System.nanoTime() - began) / 1_000_000;
      }
      home.readiness().awaitAll(ALL_READY);
      long allReady = (System.nanoTime() - began) / 1_000_000;
      Costs after = home.costs();
      List<Stored> stored = List.of(new Stored("submits", meter.acked(), count));
      BenchReport report =
          new BenchReport("restart")
              .put("first_success_millis", firstSuccess)
              .put("all_ready_millis", allReady)
              .put("tasks", meter.acked())
              .put("disk_bytes", diskBytes)
              .rate(latency.getTotalCount(), loaded.secondsSince(start))
              .latency("", latency)
              .costs(start, loaded, latency.getTotalCount())
              .nodes(after.nodes())
              .put("loaded_rss_bytes", loaded.nodes().stream().map(NodeCost::rssBytes).toList())
              .put("peak_rss_bytes", peaks)
              .stored(stored)
              .put("failed", meter.failed())
              .put("elections", loaded.electionsSince(start));
      return print(report, stored);
    }
  }

  /** Stores as many tasks as asked for, and those that are under way by then. */
  private Meter load(SubmitWork work) throws InterruptedException {
    Loop loop = new ClosedLoop(CALLS);
    Meter meter = loop.meter();
    meter.measure();
    try (Progress progress = Progress.of("stored", tasks)) {
      loop.start(work::slot);
      while (meter.acked() < tasks) {
        progress.at(meter.acked());
        Thread.sleep(LOOK_MILLIS);
      }
      loop.stop(60_000);
      progress.at(Math.min(tasks, meter.acked()));
    }
    return meter;
  }

  private static long size(Path dir) throws IOException {
    try (Stream<Path> files = Files.walk(dir)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
