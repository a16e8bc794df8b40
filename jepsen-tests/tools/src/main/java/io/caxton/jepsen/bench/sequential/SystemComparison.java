package io.caxton.jepsen.bench.sequential;

import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Table;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.run.Stored;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects measurements, and divides Caxton's by those of other systems on the same workload. */
public final class SystemComparison {
  public static final String CAXTON = "caxton";

  private static final List<String> FIGURE_HEADINGS =
      List.of(
          ">rate",
          ">p50",
          ">p99",
          ">max",
          ">server CPU",
          ">worker CPU",
          ">caller CPU",
          ">worker MB");

  private record Row(
      String system, Map<String, Object> workload, Map<String, Object> variant, Window window) {}

  /** A row's own figures, or its ratios to another row. */
  private record Line(String system, Row row, Map<String, Double> figures) {
    Map<String, Object> json() {
      Map<String, Object> json = Json.object("system", system);
      json.putAll(row.workload);
      json.putAll(row.variant);
      json.put("window", row.window.name());
      figures.forEach(
          (name, value) ->
              json.put(name, Double.isFinite(value) ? BenchReport.rounded(value) : value));
      return json;
    }
  }

  private final List<Row> rows = new ArrayList<>();
  private final List<Map<String, Object>> recoveries = new ArrayList<>();
  private long verified;
  private long failed;

  /**
   * Adds one case.
   *
   * @param workload the parameters that must be equal for two systems to be compared
   * @param variant the parameters that only this system has
   */
  public void add(
      String system,
      Map<String, Object> workload,
      Map<String, Object> variant,
      SequentialLoad.Outcome outcome) {
    outcome.windows().forEach(window -> rows.add(new Row(system, workload, variant, window)));
    verified += outcome.verified();
    failed += outcome.failed();
  }

  public void addRecovery(int nodes, Map<String, Object> times) {
    recoveries.add(Json.object("nodes", nodes));
    recoveries.getLast().putAll(times);
    verified++;
  }

  /** Prints the report and returns the exit code. */
  public int print(Bench bench, String name, List<Stored> stored) {
    List<Line> results =
        rows.stream().map(row -> new Line(row.system, row, row.window.figures())).toList();
    List<Line> ratios =
        rows.stream().filter(row -> row.system.equals(CAXTON)).flatMap(this::ratios).toList();
    BenchReport report =
        new BenchReport(name)
            .put("results", results.stream().map(Line::json).toList())
            .put("ratios", ratios.stream().map(Line::json).toList())
            .put("recoveries", recoveries)
            .put("verified", verified)
            .put("failed", failed);
    String text =
        table("Rates are per second. Latency and CPU time are in milliseconds per call.", results)
            + table("Each ratio is Caxton's figure divided by the other system's.", ratios)
            + recoveries.stream()
                .map(times -> "After a kill of the worker: " + describe(times) + "\n")
                .collect(Collectors.joining())
            + "%d results were verified, and %d calls failed.".formatted(verified, failed);
    int exitCode = bench.print(report, text, stored);
    return failed > 0 ? ExitCode.FAILED : exitCode;
  }

  /** Compares a row with the fastest variant of each other system. */
  private Stream<Line> ratios(Row ours) {
    Map<String, Window> fastest = new LinkedHashMap<>();
    for (Row row : rows) {
      if (!row.system.equals(CAXTON)
          && row.workload.equals(ours.workload)
          && row.window.name().equals(ours.window.name())) {
        fastest.merge(
            row.system,
            row.window,
            BinaryOperator.maxBy(Comparator.comparingDouble(Window::perSecond)));
      }
    }
    return fastest.entrySet().stream()
        .map(
            rival -> {
              Map<String, Double> ratios = ours.window.figures();
              ratios.replaceAll((name, value) -> value / rival.getValue().figures().get(name));
              return new Line(CAXTON + "/" + rival.getKey(), ours, ratios);
            });
  }

  private static String table(String title, List<Line> lines) {
    if (lines.isEmpty()) {
      return "";
    }
    List<String> headings = new ArrayList<>(List.of("system", "variant", "window"));
    lines.getFirst().row.workload.keySet().forEach(name -> headings.add(">" + name));
    headings.addAll(FIGURE_HEADINGS);
    Table table = new Table(headings.toArray(String[]::new));
    for (Line line : lines) {
      List<Object> cells =
          new ArrayList<>(List.of(line.system, describe(line.row.variant), line.row.window.name()));
      cells.addAll(line.row.workload.values());
      for (double value : line.figures.values()) {
        cells.add(Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "-");
      }
      table.row(cells.toArray());
    }
    return title + "\n" + table + "\n";
  }

  public static String describe(Map<String, Object> parameters) {
    return parameters.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
  }
}
