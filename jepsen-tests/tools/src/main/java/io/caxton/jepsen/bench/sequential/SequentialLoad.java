package io.caxton.jepsen.bench.sequential;

import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.ClosedLoop;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.loop.Slot;
import io.caxton.jepsen.bench.run.NodeCost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Option;

/** Runs callers that each wait for one result before making the next call. */
public final class SequentialLoad {
  private static final int LAP_SECONDS = 10;
  private static final long DRAIN_MILLIS = 610_000;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description = "The length of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warmup-seconds",
      paramLabel = "N",
      defaultValue = "60",
      description =
          "How long each system runs its first case before the warm measurement. With 20 or more,"
              + " seconds 10 to 20 are reported as the cold window (default: ${DEFAULT-VALUE}).")
  private int warmupSeconds;

  @Option(
      names = "--settle-seconds",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "How long each later case runs before it is measured (default: ${DEFAULT-VALUE}).")
  private int settleSeconds;

  private final AtomicLong calls = new AtomicLong();

  /** The counts include the warm-up. A call with a wrong result has failed. */
  public record Outcome(List<Window> windows, long verified, long failed) {}

  public void check() {
    Range.check("--seconds", seconds, 1, 3_600);
    Range.check("--warmup-seconds", warmupSeconds, 0, 3_600);
    Range.check("--settle-seconds", settleSeconds, 0, 3_600);
  }

  /** How long one system is under load for this number of cases. */
  public int secondsFor(int cases) {
    return warmupSeconds + (cases - 1) * settleSeconds + cases * seconds;
  }

  /**
   * Measures one case, prints its progress and closes the callers.
   *
   * @param longCalls whether a call takes seconds, so that a window must consist of whole rounds of
   *     calls
   */
  public Outcome run(
      List<SequentialCaller> callers,
      boolean cold,
      boolean longCalls,
      List<Long> serverPids,
      List<Long> workerPids)
      throws IOException, InterruptedException {
    Loop loop = new ClosedLoop(callers.size());
    Meter meter = loop.meter();
    Laps laps = new Laps(meter, longCalls ? callers.size() : 0, serverPids, workerPids);
    Iterator<SequentialCaller> next = callers.iterator();
    meter.measure();
    loop.start(owner -> slot(owner, next.next()));
    List<Window> windows = new ArrayList<>();
    int unmeasured = cold ? warmupSeconds : settleSeconds;
    if (longCalls && unmeasured > 0) {
      laps.next("warm-up", unmeasured);
    }
    for (int from = 0; !longCalls && from < unmeasured; from += LAP_SECONDS) {
      int to = Math.min(from + LAP_SECONDS, unmeasured);
      if (cold && to == 2 * LAP_SECONDS) {
        windows.add(laps.next("cold", to - from));
      } else {
        laps.next(from + "-" + to + " s", to - from);
      }
    }
    windows.add(laps.next("warm", seconds));
    if (!loop.stop(DRAIN_MILLIS)) {
      throw new IOException("some calls had no response after " + DRAIN_MILLIS + " ms");
    }
    for (SequentialCaller caller : callers) {
      caller.close();
    }
    return new Outcome(windows, meter.acked(), meter.failed());
  }

  private Slot slot(Loop loop, SequentialCaller caller) {
    return new Slot(loop) {
      @Override
      public void send() {
        Thread.startVirtualThread(this::call);
      }

      private void call() {
        try {
          caller.call(calls.incrementAndGet());
          answered(1);
        } catch (Exception failure) {
          failed(1, failure);
        }
      }
    };
  }

  private static final class Laps {
    private final Meter meter;
    private final int round;
    private final List<Long> workerPids;
    private final CpuMeter servers;
    private final CpuMeter workers;
    private final CpuMeter callers = new CpuMeter(List.of(ProcessHandle.current().pid()));
    private long endNanos;

    Laps(Meter meter, int round, List<Long> serverPids, List<Long> workerPids) {
      this.meter = meter;
      this.round = round;
      this.workerPids = workerPids;
      servers = new CpuMeter(serverPids);
      workers = new CpuMeter(workerPids);
      endNanos = System.nanoTime();
    }

    Window next(String name, int seconds) throws InterruptedException {
      long began = endNanos;
      Thread.sleep(Duration.ofSeconds(seconds).minusNanos(System.nanoTime() - began));
      long next = round == 0 ? 0 : ((meter.acked() + meter.failed()) / round + 1) * round;
      while (meter.acked() + meter.failed() < next) {
        Thread.sleep(10);
      }
      endNanos = System.nanoTime();
      Window window =
          new Window(
              name,
              (endNanos - began) / 1e9,
              meter.lap(),
              servers.lapMillis(),
              workers.lapMillis(),
              callers.lapMillis(),
              workerPids.stream().mapToLong(NodeCost::peakRssBytes).sum());
      System.err.println("  " + window);
      if (meter.failed() > 0) {
        System.err.println(
            "  " + meter.failed() + " calls have failed, the last with: " + meter.failure());
      }
      return window;
    }
  }
}
