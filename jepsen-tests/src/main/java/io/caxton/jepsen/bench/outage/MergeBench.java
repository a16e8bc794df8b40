package io.caxton.jepsen.bench.outage;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cluster.Folders;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Progress;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.client.value.Fields;
import io.caxton.jepsen.client.RawCall;
import io.caxton.jepsen.client.RawError;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.disk.LoopDisk;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.net.Link;
import io.caxton.jepsen.node.TestBed;
import io.caxton.jepsen.node.TestNode;
import io.caxton.jepsen.workload.Calls;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.ValuesGrpc;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "merge",
    mixinStandardHelpOptions = true,
    description =
        "Splits a cluster of its own, makes updates in the smaller part, and heals it: how long the"
            + " merge takes, and what the majority's writes notice of it.",
    footer = {
      "",
      "Exit code 1 if an update was lost or counted twice.",
      "",
      "Example:",
      "  caxton bench merge --updates 1000000"
    })
public final class MergeBench implements Callable<Integer> {
  private static final String VALUE = "counts";

  /** Heap, collector and compiler as bin/caxton has them, in place of the tests' small ones. */
  private static final List<String> SERVER_FLAGS =
      List.of(
          "-Xms256m",
          "-Xmx960m",
          "-Xmn160m",
          "-XX:-UseSerialGC",
          "-XX:+UseParallelGC",
          "-XX:ParallelGCThreads=1",
          "-XX:TieredStopAtLevel=4");

  private static final int KEYS = 1_000;
  private static final int IN_FLIGHT = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @Option(
      names = "--updates",
      paramLabel = "N",
      description = "Made apart, of 1 000 counters (default: 1000000).")
  private int updates = 1_000_000;

  @Option(names = "--batch", paramLabel = "N", description = "Updates in a call (default: 100).")
  private int batch = 100;

  @Option(names = "--nodes", paramLabel = "N", description = "3 or 5 (default: 5).")
  private int nodes = 5;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Writes a second in the majority (default: 100).")
  private int rate = 100;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Of those before the healing, after as long a warm-up (default: 20).")
  private int seconds = 20;

  @Option(names = "--json", description = "End with one JSON object, for scripts.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Range.check("--updates", updates, 1, 10_000_000);
    Range.check("--batch", batch, 1, 1_000);
    Range.check("--nodes", nodes, 3, 5);
    Range.check("--rate", rate, 1, 10_000);
    Range.check("--seconds", seconds, 1, 3_600);
    Path folder = Files.createTempDirectory("caxton-merge");
    try (TestBed bed =
        TestBed.of(
            new TestBed.Plan(
                nodes,
                !Shell.isRoot(),
                true,
                LoopDisk.FileSystem.XFS,
                SERVER_FLAGS,
                Optional.empty(),
                folder))) {
      bed.cluster()
          .set("apart-after-millis", 2_000)
          .set("snapshot-log-bytes", 64 << 20)
          .set("log-entries-kept", 100_000);
      return run(bed.start());
    } finally {
      Folders.delete(folder);
    }
  }

  private int run(TestBed bed) {
    TestNode leader = bed.cluster().awaitLeader();
    List<TestNode> smaller =
        bed.nodes().stream().filter(node -> !node.equals(leader)).limit(bed.minority()).toList();
    try (CaxtonClient client = bed.cluster().client()) {
      CaxtonException.join(
          client
              .values()
              .declare(VALUE, Fields.mapOf(Fields.counter("apart")), Fields.counter("majority")));
      long declared = client.values().get(VALUE).join().info().getPosition();
      smaller.forEach(node -> node.raw().digest(declared));
      bed.net()
          .cut(
              Link.between(
                  bed.hosts(smaller),
                  bed.hosts(
                      bed.nodes().stream().filter(node -> !smaller.contains(node)).toList())));
      Calls.untilPresent(
              PATIENCE, () -> smaller.getFirst().raw().view().filter(GetNodeResponse::hasApart))
          .orElseThrow();
      long keepMillis = keep(smaller.getFirst().raw());
      write(client, after(seconds));
      Histogram before = write(client, after(seconds));

      long cpuMillis = cpuMillis(bed);
      long began = System.nanoTime();
      bed.net().mendAll();
      CompletableFuture<Optional<Incident>> healed =
          CompletableFuture.supplyAsync(
              () -> Calls.untilPresent(PATIENCE, () -> healing(client)),
              Thread::startVirtualThread);
      Histogram during = write(client, healed::isDone);
      long mergeMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      cpuMillis = cpuMillis(bed) - cpuMillis;
      long merged = CaxtonException.join(client.values().get(VALUE)).count("apart");
      print(merged, keepMillis, mergeMillis, cpuMillis, before, during);
      return merged == updates
              && healed.join().filter(row -> row.getUpdates() == updates).isPresent()
          ? ExitCode.OK
          : ExitCode.FAILED;
    }
  }

  private static BooleanSupplier after(int seconds) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    return () -> System.nanoTime() - until > 0;
  }

  private static long cpuMillis(TestBed bed) {
    return bed.nodes().stream()
        .mapToLong(node -> node.raw().view().orElseThrow().getCpuMillis())
        .sum();
  }

  private static Optional<Incident> healing(CaxtonClient client) {
    return CaxtonException.join(client.cluster().incidents(ReadOptions.getDefaultInstance()))
        .getIncidentsList()
        .stream()
        .filter(row -> row.getKind() == IncidentKind.INCIDENT_KIND_MERGED && !row.getOpen())
        .findFirst();
  }

  /** Gives how long the node took for all updates. */
  private long keep(RawNode node) {
    long began = System.nanoTime();
    AtomicInteger next = new AtomicInteger();
    try (Progress progress = Progress.of("updates", updates)) {
      Calls.together(
          Collections.nCopies(IN_FLIGHT, node),
          at -> {
            for (int from; (from = next.getAndAdd(batch)) < updates; ) {
              UpdateValuesRequest.Builder request =
                  UpdateValuesRequest.newBuilder()
                      .setWriter("bench")
                      .setNumber(from / batch + 1L)
                      .setAllowApart(true);
              for (int i = from; i < Math.min(updates, from + batch); i++) {
                request.addUpdates(
                    Fields.update(VALUE, Fields.at("k" + i % KEYS, Fields.add("apart", 1))));
              }
              Optional<RawError> refused =
                  new RawCall<>(ValuesGrpc.getUpdateValuesMethod(), request.build())
                      .send(at)
                      .error();
              synchronized (progress) {
                progress.at(from);
                refused.ifPresent(error -> progress.say(error.message()));
              }
              if (refused.isPresent()) {
                return;
              }
            }
          });
    }
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
  }

  /** At the fixed rate; microseconds from when each was due. */
  private Histogram write(CaxtonClient client, BooleanSupplier over) {
    Histogram latencies = new ConcurrentHistogram(3);
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (long due = System.nanoTime(); !over.getAsBoolean(); due += 1_000_000_000L / rate) {
      LockSupport.parkNanos(due - System.nanoTime());
      long at = due;
      sent.add(
          client
              .values()
              .update(VALUE, Fields.add("majority", 1))
              .thenRun(() -> latencies.recordValue(Math.max(0, System.nanoTime() - at) / 1_000)));
    }
    sent.forEach(CaxtonException::join);
    return latencies;
  }

  private void print(
      long merged,
      long keepMillis,
      long mergeMillis,
      long cpuMillis,
      Histogram before,
      Histogram during) {
    double p99Before = before.getValueAtPercentile(99) / 1e3;
    double p99During = during.getValueAtPercentile(99) / 1e3;
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          Json.of(
              Json.object(
                  "updates",
                  updates,
                  "merged",
                  merged,
                  "keep_millis",
                  keepMillis,
                  "merge_millis",
                  mergeMillis,
                  "server_cpu_millis",
                  cpuMillis,
                  "p99_before_millis",
                  p99Before,
                  "p99_during_millis",
                  p99During,
                  "p99_ratio",
                  p99During / p99Before)));
    } else {
      out.printf(
          "%s updates kept apart in %s; %s merged %s after the healing, with %s of the servers'"
              + " processor time%n  the majority's writes: p50 %s, p99 %s before; p50 %s, p99 %s"
              + " meanwhile: %.2f times%n",
          Text.count(updates),
          Text.millis((double) keepMillis),
          Text.count(merged),
          Text.millis((double) mergeMillis),
          Text.millis((double) cpuMillis),
          Text.millis(before.getValueAtPercentile(50) / 1e3),
          Text.millis(p99Before),
          Text.millis(during.getValueAtPercentile(50) / 1e3),
          Text.millis(p99During),
          p99During / p99Before);
    }
    out.flush();
  }
}
