package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.Costs;
import io.caxton.jepsen.bench.run.LiveHeap;
import io.caxton.jepsen.bench.run.NodeCost;
import io.caxton.jepsen.workload.Calls;
import java.io.IOException;
import java.time.Duration;

/** Takes one scenario through a fill, a kill of all nodes, a restart and a drain. */
record Measurement(BenchHome home, Load load, Figures figures) {
  static final long HEAP_BYTES_MAX = 960L << 20;
  private static final Duration RESTART = Duration.ofMinutes(5);
  private static final Duration RECLAIM = Duration.ofMinutes(2);

  /**
   * The newest snapshot has up to 1 MiB of padding, and a node tolerates 1 MiB of obsolete files.
   */
  private static final long EMPTY_NODE_BYTES_MAX = 2 << 20;

  /** The figures that must not grow with the size. */
  record Times(double fillMicrosEach, long restartMillis, double drainMicrosEach) {}

  Times run(Scenario scenario, int size) throws IOException {
    figures.put("items", (long) size);
    long heapMax = LiveHeap.bytesMax(home.pids().getFirst());
    figures.put("heap_max_bytes", heapMax, heapMax <= HEAP_BYTES_MAX);
    double fill = phase("fill", scenario::fill, size);
    // This pauses the node for a full collection, so it is outside the phases that count elections.
    figures.put("filled_heap_bytes", LiveHeap.bytes(home.pids().getFirst()));
    home.cluster().killAll();
    long filledBytes = DiskUse.withoutLog(home.cluster());
    figures.put("filled_disk_bytes", DiskUse.total(home.cluster()));
    figures.put("filled_state_bytes", filledBytes);
    long restart = restart();
    double drain = phase("drain", scenario::drain, size);
    figures.put("drained_disk_bytes", DiskUse.total(home.cluster()));
    if (scenario.deletesEverything()) {
      reclaim(Math.max(EMPTY_NODE_BYTES_MAX, filledBytes / 10));
    }
    return new Times(fill, restart, drain);
  }

  private double phase(String name, Runnable work, int size) {
    Costs before = home.costs();
    long busyBefore = load.busyNanos();
    work.run();
    Costs after = home.costs();
    for (NodeCost node : before.nodes()) {
      verify(
          ProcessHandle.of(node.pid()).isPresent(),
          "node %s exited during the %s",
          node.id(),
          name);
    }
    double microsEach = (load.busyNanos() - busyBefore) / 1e3 / size;
    figures.put(name + "_micros_each", microsEach);
    figures.put(name + "_server_cpu_micros_each", after.serverCpuSecondsSince(before) * 1e6 / size);
    figures.put(
        name + "_client_cpu_micros_each",
        (after.clientCpuSeconds() - before.clientCpuSeconds()) * 1e6 / size);
    figures.put(name + "_elections", after.term() - before.term());
    figures.put(
        name + "_peak_rss_bytes",
        home.pids().stream().mapToLong(NodeCost::peakRssBytes).max().orElse(0));
    return microsEach;
  }

  private long restart() throws IOException {
    long began = System.nanoTime();
    home.own().start(home.cluster()::startAll);
    home.readiness().awaitAll(RESTART);
    load.newCaller().renewAgent();
    long millis = (System.nanoTime() - began) / 1_000_000;
    figures.put("restart_millis", millis);
    return millis;
  }

  /** Only watches, because idle nodes must release the space without being asked. */
  private void reclaim(long targetBytes) throws IOException {
    System.err.println("waiting for the nodes to release disk space ...");
    long began = System.nanoTime();
    long bytes = DiskUse.withoutLog(home.cluster());
    while (bytes > targetBytes && System.nanoTime() - began < RECLAIM.toNanos()) {
      Calls.sleep(500);
      bytes = DiskUse.withoutLog(home.cluster());
    }
    figures.put("reclaim_millis", (System.nanoTime() - began) / 1_000_000);
    figures.put("remaining_state_bytes", bytes, bytes <= targetBytes);
  }
}
