package io.caxton.jepsen.released;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The series of a scrape, with the names of their labels: what dashboards and alarms rely on. */
record MetricFacts(String scraped) {
  private static final Pattern SERIES = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? \\S+$");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

  /**
   * Named after the collector and the memory pools of the JVM that happens to run, or exported only
   * on Linux.
   */
  private static final Pattern OF_THE_JVM =
      Pattern.compile("jvm_(gc|memory_pools)_.*|process_.*_memory_bytes");

  /** What the node at this admin address exports now. */
  static MetricFacts of(String adminAddress) throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI metrics = URI.create("http://" + adminAddress + "/metrics");
      return new MetricFacts(
          http.send(HttpRequest.newBuilder(metrics).build(), BodyHandlers.ofString()).body());
    }
  }

  SortedMap<String, String> all() {
    SortedMap<String, String> facts = new TreeMap<>();
    for (Matcher series = SERIES.matcher(scraped); series.find(); ) {
      if (OF_THE_JVM.matcher(series.group(1)).matches()) {
        continue;
      }
      String labels = series.group(2) == null ? "" : series.group(2);
      facts.put(
          series.group(1),
          "labels "
              + LABEL
                  .matcher(labels)
                  .results()
                  .map(label -> label.group(1))
                  .sorted()
                  .collect(Collectors.joining(",", "{", "}")));
    }
    return facts;
  }
}
