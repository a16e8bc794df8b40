package io.caxton.jepsen.bench.compare;

import io.caxton.client.console.Json;
import io.caxton.client.console.Table;
import io.caxton.jepsen.bench.run.BenchReport;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The figures of Caxton and a rival, round by round: their means, ratios and spread. */
final class SideBySide {
  private static final int BAR_WIDTH = 30;

  private record Pair(double ours, double theirs) {}

  private final String rival;
  private final Map<String, List<Pair>> figures = new LinkedHashMap<>();

  SideBySide(String rival) {
    this.rival = rival;
  }

  /** One round; both have the same names. */
  void add(Map<String, Double> ours, Map<String, Double> theirs) {
    ours.forEach(
        (name, our) ->
            figures
                .computeIfAbsent(name, first -> new ArrayList<>())
                .add(new Pair(our, theirs.get(name))));
  }

  BenchReport report() {
    BenchReport report = new BenchReport("compare");
    figures.forEach(
        (name, rounds) -> {
          Pair mean = mean(rounds);
          DoubleSummaryStatistics ratios =
              rounds.stream().mapToDouble(pair -> pair.ours / pair.theirs).summaryStatistics();
          report.put(
              name,
              Json.object(
                  "caxton",
                  BenchReport.rounded(mean.ours),
                  rival.toLowerCase(Locale.ROOT),
                  BenchReport.rounded(mean.theirs),
                  "ratio",
                  BenchReport.rounded(mean.ours / mean.theirs),
                  "ratio_min",
                  BenchReport.rounded(ratios.getMin()),
                  "ratio_max",
                  BenchReport.rounded(ratios.getMax())));
        });
    return report;
  }

  /** Two bars for each figure. */
  String picture() {
    Table picture = new Table("", "", ">", "");
    figures.forEach(
        (name, rounds) -> {
          Pair mean = mean(rounds);
          double most = Math.max(mean.ours, mean.theirs);
          picture.row(name, "Caxton", BenchReport.rounded(mean.ours), bar(mean.ours / most));
          picture.row("", rival, BenchReport.rounded(mean.theirs), bar(mean.theirs / most));
        });
    return picture.toString();
  }

  private static Pair mean(List<Pair> rounds) {
    return new Pair(
        rounds.stream().mapToDouble(Pair::ours).average().orElseThrow(),
        rounds.stream().mapToDouble(Pair::theirs).average().orElseThrow());
  }

  private static String bar(double share) {
    return "█".repeat((int) Math.ceil(share * BAR_WIDTH));
  }
}
