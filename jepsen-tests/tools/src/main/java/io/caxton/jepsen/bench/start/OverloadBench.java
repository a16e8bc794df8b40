package io.caxton.jepsen.bench.start;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.Agent;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.LoadOptions;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.OpenLoop;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.task.CycleWork;
import io.caxton.jepsen.bench.task.SubmitWork;
import io.caxton.jepsen.bench.task.Work;
import io.caxton.v1.Criticality;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "overload",
    description =
        "Measures the latency of critical task submissions on an idle cluster, and while a"
            + " low-criticality queue is overloaded.",
    footer = {"", "Example:", "  caxton bench overload --times 4"})
public final class OverloadBench extends Bench {
  private static final int CRITICAL_PER_SECOND = 100;
  private static final int SETTLE_SECONDS = 5;
  private static final int AGENTS = 4;
  private static final long DRAIN_MILLIS = 120_000;

  @Option(
      names = "--times",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "The low-criticality load as a multiple of the cluster's measured task throughput, with"
              + " at most 50,000 submissions in flight (default: ${DEFAULT-VALUE}).")
  private int times;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "20",
      description =
          "The length in seconds of the idle phase and of the overload phase. The warm-up takes"
              + " three times as long (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Range.check("--times", times, 1, 100);
    Range.check("--seconds", seconds, 1, 600);
    Range.check("--payload-bytes of cycles", options.payloadBytes, 4, 1 << 20);
    try (BenchHome home = BenchHome.open(options);
        CaxtonClient urgent = home.newClient().build()) {
      Loop critical = new OpenLoop(1_000, CRITICAL_PER_SECOND);
      Work work = new SubmitWork(urgent, options.payload(1), 1);
      critical.start(work::slot);
      double bears = bears(home);
      say("measuring critical submissions without other load");
      Lap rest = Lap.of(watch(critical, home).subList(SETTLE_SECONDS, SETTLE_SECONDS + seconds));
      BenchReport report =
          new BenchReport("overload")
              .put("bears_cycles_per_second", bears)
              .put("at_rest", rest.figures());
      List<Stored> stored = new ArrayList<>(overload(home, critical, bears, rest, report));
      critical.stop(DRAIN_MILLIS);
      stored.addAll(work.stored(critical.meter()));
      return print(report.put("critical_failed", critical.meter().failed()), stored);
    }
  }

  private List<Lap> watch(Loop critical, BenchHome home) throws InterruptedException {
    return Timeline.watch(critical.meter(), home.pids(), SETTLE_SECONDS + seconds, this::say)
        .seconds();
  }

  private double bears(BenchHome home) throws InterruptedException {
    say("measuring the cluster's maximum task throughput");
    LoadOptions load = new LoadOptions();
    load.inFlight = 1_000;
    load.batch = 1;
    try (Work work = new CycleWork(home.client(), options.payload(2), load, AGENTS)) {
      Loop loop = Loop.of(load);
      loop.start(work::slot);
      double perSecond =
          Timeline.watch(loop.meter(), home.pids(), 3 * seconds, this::say).warm().perSecond();
      loop.stop(DRAIN_MILLIS);
      return perSecond;
    }
  }

  private List<Stored> overload(
      BenchHome home, Loop critical, double bears, Lap rest, BenchReport report)
      throws InterruptedException {
    CaxtonClient client = home.client();
    SubmitWork work = new SubmitWork(client, options.payload(3), 1);
    CaxtonException.join(
        client
            .queues()
            .put(
                Queue.newBuilder()
                    .setName(work.queue())
                    .setCriticality(Criticality.CRITICALITY_LOW)
                    .build()));
    try (Agent worker =
        Agent.builder(client)
            .id(work.queue())
            .queues(work.queue())
            .concurrency(1_000)
            .handler(task -> ByteString.EMPTY)
            .start()) {
      say("measuring critical submissions while queue " + worker.id() + " is overloaded");
      Loop low = new OpenLoop(50_000, times * bears);
      low.start(work::slot);
      List<Lap> laps = watch(critical, home);
      Lap loaded = Lap.of(laps.subList(SETTLE_SECONDS, laps.size()));
      report
          .put("first_5_seconds", Lap.of(laps.subList(0, SETTLE_SECONDS)).figures())
          .put("overloaded", loaded.figures())
          .put("p99_to_rest", loaded.millis(99) / rest.millis(99))
          .put("low_waiting", queue(client, work).getPendingTasks());
      long began = System.nanoTime();
      low.stop(DRAIN_MILLIS);
      // A submit whose answer came too late may be stored, too.
      long accepted =
          Math.clamp(
              queue(client, work).getSubmittedTotal(),
              low.meter().acked(),
              low.meter().acked() + low.meter().failed());
      while (queue(client, work).getCompletedTotal() < accepted
          && System.nanoTime() - began < 2 * DRAIN_MILLIS * 1_000_000) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
      report
          .put("low_accepted", accepted)
          .put("low_failed", low.meter().failed())
          .put("all_done_after_seconds", (System.nanoTime() - began) / 1e9);
      return List.of(
          new Stored(
              "low tasks", accepted, Math.min(accepted, queue(client, work).getCompletedTotal())));
    }
  }

  private static Queue queue(CaxtonClient client, SubmitWork work) {
    return CaxtonException.join(client.queues().get(work.queue(), ReadOptions.getDefaultInstance()))
        .getQueue();
  }
}
