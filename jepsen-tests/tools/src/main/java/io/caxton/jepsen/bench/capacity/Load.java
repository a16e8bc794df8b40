package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.client.CaxtonException;
import io.caxton.client.console.Progress;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.workload.Calls;
import io.caxton.v1.Capability;
import io.caxton.v1.RegisterAgentRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** Sends batches to one cluster concurrently, and adds up the time that they take. */
final class Load implements AutoCloseable {
  static final String CAPABILITY = "summarize";

  /** Enough large requests to keep the Raft log busy. */
  static final int BATCH_CALLERS = 4;

  /** For calls that take a single item, which only the leader can batch. */
  static final int SINGLE_CALLERS = 128;

  private static final int POLL_MILLIS = 100;

  /** Handles the items numbered {@code from} (inclusive) to {@code to} (exclusive). */
  interface Batch {
    void run(CapacityCaller caller, int from, int to);
  }

  private final List<RawNode> nodes;
  private final BenchHome home;
  private final long epoch;
  private long busyNanos;

  Load(BenchHome home) {
    this.home = home;
    epoch =
        CaxtonException.join(
                home.client()
                    .agents()
                    .register(
                        RegisterAgentRequest.newBuilder()
                            .setAgentId(CapacityCaller.AGENT)
                            .setLeaseMillis(Calls.ENDLESS_LEASE_MILLIS)
                            .addCapabilities(Capability.newBuilder().setName(CAPABILITY))
                            .build()))
            .getEpoch();
    nodes =
        home.cluster().nodes().stream()
            .map(node -> new RawNode(node.id(), node.place().clientAddress()))
            .toList();
  }

  CapacityCaller newCaller() {
    return new CapacityCaller(nodes, epoch);
  }

  /** The highest Raft term that a node reports. */
  long term() {
    return home.costs().term();
  }

  /** The total time spent in {@link #run}, which excludes waiting for timers. */
  long busyNanos() {
    return busyNanos;
  }

  /** Handles all items in batches, and stops at the first failure. */
  void run(String what, int items, int batchSize, int callersMax, Batch batch) {
    long began = System.nanoTime();
    AtomicInteger next = new AtomicInteger();
    AtomicInteger done = new AtomicInteger();
    try (Progress progress = Progress.of(what, items)) {
      concurrently(
          Math.min(callersMax, Math.ceilDiv(items, batchSize)),
          () -> {
            CapacityCaller caller = newCaller();
            for (int from = next.getAndAdd(batchSize);
                from < items;
                from = next.getAndAdd(batchSize)) {
              int to = Math.min(items, from + batchSize);
              batch.run(caller, from, to);
              progress.at(done.addAndGet(to - from));
            }
          });
    }
    busyNanos += System.nanoTime() - began;
  }

  /** Waits until the count is zero, and fails if it does not change for longer than expected. */
  static void awaitZero(String what, long expectedMillis, LongSupplier count) {
    long whole = count.getAsLong();
    Duration patience = Duration.ofMillis(Math.max(0, expectedMillis)).plusMinutes(2);
    try (Progress progress = Progress.of(what, whole)) {
      long left = whole;
      while (left > 0) {
        Calls.sleep(POLL_MILLIS);
        long before = left;
        left =
            Calls.untilPresent(
                    patience, () -> Optional.of(count.getAsLong()).filter(now -> now != before))
                .orElse(before);
        verify(left != before, "%s: no progress, with %d left", what, left);
        progress.at(whole - left);
      }
    }
  }

  private static void concurrently(int threads, Runnable work) {
    ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    try {
      var results = new ExecutorCompletionService<Boolean>(executor);
      for (int i = 0; i < threads; i++) {
        var unused = results.submit(work, true);
      }
      for (int i = 0; i < threads; i++) {
        results.take().get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } finally {
      executor.shutdownNow();
    }
  }

  @Override
  public void close() {
    nodes.forEach(RawNode::close);
  }
}
