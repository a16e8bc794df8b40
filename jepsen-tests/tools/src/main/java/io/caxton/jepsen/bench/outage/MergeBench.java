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
import io.caxton.jepsen.host.Tools;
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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
    description = {
      "Measures how quickly writes buffered during a network partition are merged.",
      "The benchmark partitions a temporary cluster, updates shared counters (CRDTs) on the"
          + " minority side and heals the partition. It reports the merge time and the effect on"
          + " the majority's write latency."
    },
    footer = {
      "",
      "Exits with code 1 if an update was lost or applied twice.",
      "",
      "Example:",
      "  caxton bench merge --updates 1000000"
    })
public final class MergeBench implements Callable<Integer> {
  private static final String VALUE = "counts";

  /** Heap, collector and compiler as bin/caxton has them, in place of the tests' small ones. */
  private static final List<String> SERVER_FLAGS =
      List.of(
          "-Xms448m",
          "-Xmx960m",
          "-Xmn160m",
          "-XX:MetaspaceSize=128m",
          "-XX:+UseCompactObjectHeaders",
          "-XX:-UseSerialGC",
          "-XX:+UseG1GC",
          "-XX:G1HeapRegionSize=4m",
          "-XX:ParallelGCThreads=1",
          "-XX:TieredStopAtLevel=4");

  private static final int KEYS = 1_000;
  private static final int IN_FLIGHT = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @Option(
      names = "--updates",
      paramLabel = "N",
      description =
          "The number of updates on the minority side in each round, spread over 1,000 counters"
              + " (default: 1000000).")
  private int updates = 1_000_000;

  @Option(
      names = "--batch",
      paramLabel = "N",
      description = "The number of updates in each request (default: 100).")
  private int batch = 100;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The number of nodes, 3 to 5 (default: 3).")
  private int nodes = 3;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "The number of writes per second on the majority side (default: 100).")
  private int rate = 100;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "How long to measure the majority's write latency before the partition heals, in seconds"
              + " (default: 20).")
  private int seconds = 20;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "The number of partitions to measure. The first includes JIT compilation of the merge"
              + " code (default: 3).")
  private int rounds = 3;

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
    Range.check("--rounds", rounds, 1, 50);
    Path folder = Files.createTempDirectory("caxton-merge");
    try (TestBed bed =
        TestBed.of(
            new TestBed.Plan(
                nodes,
                !Tools.areUsable(),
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

  /** What one split has shown. */
  private record Round(
      boolean whole,
      long keepMillis,
      long mergeMillis,
      long cpuMillis,
      Histogram before,
      Histogram during) {
    double ratio() {
      return millis(during, 99) / millis(before, 99);
    }

    static double millis(Histogram latencies, int percentile) {
      return latencies.getValueAtPercentile(percentile) / 1e3;
    }

    Map<String, Object> object() {
      return Json.object(
          "whole",
          whole,
          "keep_millis",
          keepMillis,
          "merge_millis",
          mergeMillis,
          "server_cpu_millis",
          cpuMillis,
          "p99_before_millis",
          millis(before, 99),
          "p99_during_millis",
          millis(during, 99),
          "p99_ratio",
          ratio());
    }

    String text() {
      return "buffered in %s; %s %s after the partition healed, using %s of server CPU time%n  majority write latency: p50 %.1f, p99 %.1f ms before the merge; p50 %.1f, p99 %.1f ms during it; p99 ratio %.2f"
          .formatted(
              Text.millis((double) keepMillis),
              whole ? "merged" : "NOT EQUAL",
              Text.millis((double) mergeMillis),
              Text.millis((double) cpuMillis),
              millis(before, 50),
              millis(before, 99),
              millis(during, 50),
              millis(during, 99),
              ratio());
    }
  }

  private int run(TestBed bed) {
    PrintWriter out = spec.commandLine().getOut();
    List<Round> all = new ArrayList<>();
    try (CaxtonClient client = bed.cluster().client()) {
      CaxtonException.join(
          client
              .values()
              .declare(VALUE, Fields.mapOf(Fields.counter("apart")), Fields.counter("majority")));
      while (all.size() < rounds) {
        all.add(round(bed, client, all.size() + 1));
        if (!json) {
          out.println(
              "partition "
                  + all.size()
                  + ": "
                  + Text.plural(updates, "update")
                  + " "
                  + all.getLast().text());
        }
      }
    }
    if (json) {
      out.println(
          Json.of(
              Json.object("updates", updates, "rounds", all.stream().map(Round::object).toList())));
    }
    out.flush();
    return all.stream().allMatch(Round::whole) ? ExitCode.OK : ExitCode.FAILED;
  }

  private Round round(TestBed bed, CaxtonClient client, int number) {
    TestNode leader = bed.cluster().awaitLeader();
    List<TestNode> smaller =
        bed.nodes().stream().filter(node -> !node.equals(leader)).limit(bed.minority()).toList();
    long position = CaxtonException.join(client.values().get(VALUE)).info().getPosition();
    smaller.forEach(node -> node.raw().digest(position));
    bed.net()
        .cut(
            Link.between(
                bed.hosts(smaller),
                bed.hosts(bed.nodes().stream().filter(node -> !smaller.contains(node)).toList())));
    if (Calls.untilPresent(
            PATIENCE, () -> smaller.getFirst().raw().view().filter(GetNodeResponse::hasApart))
        .isEmpty()) {
      throw new IllegalStateException("the minority side did not detect the network partition");
    }
    long keepMillis = keep(smaller.getFirst().raw(), "round-" + number);
    write(client, after(seconds / 2));
    Histogram before = write(client, after(seconds));

    long cpuMillis = cpuMillis(bed);
    long began = System.nanoTime();
    bed.net().mendAll();
    CompletableFuture<Optional<Incident>> healed =
        CompletableFuture.supplyAsync(
            () -> Calls.untilPresent(PATIENCE, () -> healing(client, number)),
            Thread::startVirtualThread);
    Histogram during = write(client, healed::isDone);
    long mergeMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    boolean whole =
        CaxtonException.join(client.values().get(VALUE)).count("apart") == (long) number * updates
            && healed.join().filter(row -> row.getUpdates() == updates).isPresent();
    return new Round(whole, keepMillis, mergeMillis, cpuMillis(bed) - cpuMillis, before, during);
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

  private static Optional<Incident> healing(CaxtonClient client, int number) {
    return CaxtonException.join(client.cluster().incidents(ReadOptions.getDefaultInstance()))
        .getIncidentsList()
        .stream()
        .filter(row -> row.getKind() == IncidentKind.INCIDENT_KIND_MERGED && !row.getOpen())
        .sorted(Comparator.comparingLong(Incident::getId))
        .skip(number - 1L)
        .findFirst();
  }

  /** Gives how long the node took for all updates. */
  private long keep(RawNode node, String writer) {
    long began = System.nanoTime();
    AtomicInteger next = new AtomicInteger();
    try (Progress progress = Progress.of("updates", updates)) {
      Calls.together(
          Collections.nCopies(IN_FLIGHT, node),
          at -> {
            for (int from; (from = next.getAndAdd(batch)) < updates; ) {
              UpdateValuesRequest.Builder request =
                  UpdateValuesRequest.newBuilder()
                      .setWriter(writer)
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
}
