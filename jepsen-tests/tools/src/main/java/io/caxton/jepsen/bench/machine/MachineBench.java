package io.caxton.jepsen.bench.machine;

import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.run.BenchReport;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "machine",
    mixinStandardHelpOptions = true,
    description = {
      "Measures this machine's thread wake-up latency, a lower limit for a local cluster's write"
          + " latency.",
      "Threads wake each other in a chain, as they do when a write passes through three nodes."
    },
    footer = {
      "",
      "Compare the result with --held-mib 0: some machines pause a CPU to scan allocated memory.",
      "",
      "Example:",
      "  caxton bench machine --held-mib 0"
    })
public final class MachineBench implements Callable<Integer> {
  private static final int DIGITS = 3;
  private static final int PIECE_BYTES = 64 << 20;
  private static final int PAGE_BYTES = 4_096;
  private static final long WORK_NANOS = 20_000;

  @Option(
      names = "--hops",
      paramLabel = "N",
      defaultValue = "8",
      description =
          "The number of threads in the chain. Each works for 20 microseconds (default:"
              + " ${DEFAULT-VALUE}).")
  private int hops;

  @Option(
      names = "--held-mib",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "The memory to keep allocated in small pages during the measurement, in MiB (default:"
              + " ${DEFAULT-VALUE}).")
  private int heldMib;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "250",
      description =
          "The number of passes through the chain per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description = "The length of the measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(names = "--json", description = "Print one JSON object, for scripts.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    Range.check("--hops", hops, 1, 1_000);
    Range.check("--held-mib", heldMib, 0, 1_000_000);
    Range.check("--rate", rate, 1, 100_000);
    Range.check("--seconds", seconds, 1, 3_600);
    List<ByteBuffer> held = hold();
    BenchReport report = new BenchReport("machine").latency("chain_", measure());
    report
        .put("hops", (long) hops)
        .put("held_bytes", held.stream().mapToLong(ByteBuffer::capacity).sum());
    PrintWriter out = spec.commandLine().getOut();
    out.println(json ? report.json() : report.text());
    out.flush();
    return ExitCode.OK;
  }

  private List<ByteBuffer> hold() {
    List<ByteBuffer> held = new ArrayList<>();
    for (long left = (long) heldMib << 20; left > 0; left -= PIECE_BYTES) {
      ByteBuffer piece = ByteBuffer.allocateDirect((int) Math.min(left, PIECE_BYTES));
      for (int at = 0; at < piece.capacity(); at += PAGE_BYTES) {
        piece.put(at, (byte) 1);
      }
      held.add(piece);
    }
    return held;
  }

  /** From when each run was due, one at a time. */
  private Histogram measure() throws InterruptedException {
    List<BlockingQueue<Long>> links = new ArrayList<>();
    for (int i = 0; i <= hops; i++) {
      links.add(new ArrayBlockingQueue<>(1));
    }
    for (int i = 0; i < hops; i++) {
      BlockingQueue<Long> from = links.get(i);
      BlockingQueue<Long> to = links.get(i + 1);
      Thread.ofPlatform().name("hop-" + i).daemon().start(() -> pass(from, to));
    }
    Histogram latency = new Histogram(DIGITS);
    long nanosApart = TimeUnit.SECONDS.toNanos(1) / rate;
    long began = System.nanoTime();
    for (long run = 0; run < (long) seconds * rate; run++) {
      long due = began + run * nanosApart;
      for (long early; (early = due - System.nanoTime()) > 0; ) {
        LockSupport.parkNanos(early);
      }
      links.getFirst().put(due);
      links.getLast().take();
      latency.recordValue(System.nanoTime() - due);
    }
    return latency;
  }

  private static void pass(BlockingQueue<Long> from, BlockingQueue<Long> to) {
    try {
      while (true) {
        Long run = from.take();
        long end = System.nanoTime() + WORK_NANOS;
        while (System.nanoTime() < end) {
          Thread.onSpinWait();
        }
        to.put(run);
      }
    } catch (InterruptedException over) {
      Thread.currentThread().interrupt();
    }
  }
}
