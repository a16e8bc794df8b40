package io.caxton.jepsen.bench.capacity;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "capacity",
    description = {
      "Measures how much waiting work and history a cluster can keep on disk.",
      "The benchmark fills a cluster, kills all nodes with SIGKILL, restarts them and drains every"
          + " item. It verifies order, content and exactly-once delivery, and reports time per"
          + " item, restart time, heap and disk use.",
      "The search scenario instead times the first page of each run filter."
    },
    footer = {
      "",
      "Exits with code 1 if a result is wrong or the cluster rejects work. Figures that miss a"
          + " performance target are listed under targets_missed and do not change the exit code.",
      "",
      "Examples:",
      "  caxton bench capacity tasks --size 100000 --nodes 1",
      "  CAXTON_SERVER_HEAP=960m caxton bench capacity small-runs --compare-tenth"
    })
public final class CapacityBench extends Bench {
  private static final int RATIO_MAX = 2;

  enum Kind {
    TASKS(10_000_000),
    LARGE_RUNS(100_000),
    SMALL_RUNS(1_000_000),
    CONVERSATIONS(1_000_000),
    KEYED_AGENTS(1_000_000),
    DOCUMENTS(10_000_000),
    SEARCH(1_000_000);

    private final int defaultSize;

    Kind(int defaultSize) {
      this.defaultSize = defaultSize;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Parameters(paramLabel = "SCENARIO", description = "What to store: ${COMPLETION-CANDIDATES}.")
  private Kind kind;

  @Option(
      names = "--size",
      paramLabel = "N",
      description =
          "The number of items to store (default: 10,000,000 tasks or documents, 100,000 large"
              + " runs, or 1,000,000 small runs, conversations, keyed agents or runs to"
              + " search).")
  private Optional<Integer> size = Optional.empty();

  @Option(
      names = "--compare-tenth",
      description =
          "First measure a tenth of the size on a separate cluster, and report the ratios of the"
              + " times.")
  private boolean compareTenth;

  @Option(
      names = "--ordering-keys",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "The number of ordering keys that a tenth of the tasks share. Tasks with the same key run"
              + " one at a time, so a small number makes the drain slow (default:"
              + " ${DEFAULT-VALUE}).")
  private int orderingKeys;

  @Option(
      names = "--margin-seconds",
      paramLabel = "N",
      defaultValue = "30",
      description =
          "The time allowed for the restart before delayed tasks fall due (default:"
              + " ${DEFAULT-VALUE}).")
  private int marginSeconds;

  @Option(
      names = "--burst-percent",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "The percentage of tasks that fall due at the same time (default: ${DEFAULT-VALUE}).")
  private int burstPercent;

  @Option(
      names = "--read-every",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Read and verify the history of only every Nth run or conversation, which shortens the"
              + " drain (default: ${DEFAULT-VALUE}).")
  private int readEvery;

  @Override
  public Integer call() throws IOException {
    CapacityWorkload workload = workload();
    BenchReport report = new BenchReport("capacity " + kind).put("nodes", options.nodes);
    List<String> missed = new ArrayList<>();
    Figures figures = new Figures(report, "", missed);
    if (kind == Kind.SEARCH) {
      Map<String, Double> tenth =
          compareTenth ? search(workload.tenth(), new Figures(report, "tenth_", missed)) : Map.of();
      Map<String, Double> full = search(workload, figures);
      tenth.forEach((name, millis) -> ratio(figures, name + "_ratio", full.get(name) / millis));
    } else if (compareTenth) {
      Measurement.Times tenth = measure(workload.tenth(), new Figures(report, "tenth_", missed));
      Measurement.Times full = measure(workload, figures);
      ratio(figures, "fill_ratio", full.fillMicrosEach() / tenth.fillMicrosEach());
      ratio(figures, "restart_ratio", (double) full.restartMillis() / tenth.restartMillis());
      ratio(figures, "drain_ratio", full.drainMicrosEach() / tenth.drainMicrosEach());
    } else {
      measure(workload, figures);
    }
    return print(
        report.put("targets_met", missed.isEmpty()).put("targets_missed", missed), List.of());
  }

  private CapacityWorkload workload() {
    int items = size.orElse(kind.defaultSize);
    Range.check("--size", items, compareTenth ? 1_000 : 100, 100_000_000);
    Range.check("--payload-bytes", options.payloadBytes, Integer.BYTES, 1 << 10);
    Range.check("--ordering-keys", orderingKeys, 1, 1_000_000);
    Range.check("--margin-seconds", marginSeconds, 1, 600);
    Range.check("--burst-percent", burstPercent, 1, 90);
    Range.check("--read-every", readEvery, 1, 1_000_000);
    if (options.noGather) {
      throw new CommandFailure(
          ExitCode.USAGE, "this benchmark always sends batches", "Omit --no-gather.");
    }
    return new CapacityWorkload(
        items, options.payloadBytes, orderingKeys, marginSeconds, readEvery, burstPercent);
  }

  private Measurement.Times measure(CapacityWorkload workload, Figures figures) throws IOException {
    try (BenchHome home = BenchHome.open(options)) {
      home.own();
      try (Load load = new Load(home)) {
        if (kind == Kind.KEYED_AGENTS) {
          return new KeyedAgentMeasurement(home, load, figures, workload.size()).run();
        }
        return new Measurement(home, load, figures)
            .run(scenario(load, workload, figures), workload.size());
      }
    }
  }

  private Map<String, Double> search(CapacityWorkload workload, Figures figures)
      throws IOException {
    options.checkOwnCluster();
    try (BenchHome home = BenchHome.open(options);
        Load load = new Load(home)) {
      return new SearchMeasurement(load, figures, workload).run();
    }
  }

  private Scenario scenario(Load load, CapacityWorkload workload, Figures figures) {
    return switch (kind) {
      case TASKS -> new TaskScenario(load, workload, figures);
      case LARGE_RUNS -> new RunScenario(load, workload, figures, RunHistory.LARGE);
      case SMALL_RUNS ->
          new RunScenario(load, workload, figures, new RunHistory(1, workload.payloadBytes()));
      case CONVERSATIONS -> new ConversationScenario(load, workload);
      case DOCUMENTS -> new DocumentScenario(load, workload);
      case KEYED_AGENTS, SEARCH ->
          throw new IllegalStateException(kind + " has its own measurement");
    };
  }

  private static void ratio(Figures figures, String name, double ratio) {
    figures.put(name, ratio, ratio <= RATIO_MAX);
  }
}
