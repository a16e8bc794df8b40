package io.caxton.jepsen;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.FreePorts;
import io.caxton.jepsen.node.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** A real Prometheus with the configuration and the alarms that are shipped. */
final class Prometheus implements AutoCloseable {
  private static final Path SHIPPED = Path.of("../raft-server/src/packaging/monitoring");
  private static final String ALARMS = "caxton-alarms.yml";
  private static final Pattern ALARM = Pattern.compile("- alert: (\\w+)");
  private static final Pattern DURATION = Pattern.compile("\\b(\\d+)([mh])\\b");

  /** How its time goes. */
  enum Pace {
    AS_SHIPPED(1, "15s"),

    /**
     * Each {@code for}, range and offset is a fortieth, and no other part of a rule is changed. A
     * look every second, the least that a busy node answers in, gives the shortest range three.
     */
    FORTY_TIMES(40, "1s");

    private final int scale;
    private final String interval;

    Pace(int scale, String interval) {
      this.scale = scale;
      this.interval = interval;
    }

    private String scaled(MatchResult duration) {
      long minutes = Long.parseLong(duration.group(1)) * (duration.group(2).equals("h") ? 60 : 1);
      return Duration.ofMinutes(minutes).toMillis() / scale + "ms";
    }
  }

  /** One series of an answer. */
  record Sample(JsonObject labels, double value) {
    String label(String name) {
      return labels.has(name) ? labels.get(name).getAsString() : "";
    }
  }

  private final HttpClient http = HttpClient.newHttpClient();
  private final Process process;
  private final URI api;

  /**
   * @param clusters each is a job, under its name here
   */
  Prometheus(Path folder, Pace pace, Map<String, TestCluster> clusters) throws IOException {
    Files.createDirectories(folder);
    String alarms = Files.readString(shipped(ALARMS));
    Files.writeString(
        folder.resolve(ALARMS),
        pace == Pace.AS_SHIPPED ? alarms : DURATION.matcher(alarms).replaceAll(pace::scaled));
    String shipped = Files.readString(shipped("prometheus.yml")).replace("15s", pace.interval);
    int job = shipped.indexOf("  - job_name");
    StringBuilder text = new StringBuilder(shipped.substring(0, job));
    clusters.forEach(
        (name, cluster) ->
            text.append(
                shipped
                    .substring(job)
                    .replace("caxton", name)
                    .replace("127.0.0.1:7201", adminAddresses(cluster))));
    Path config = Files.writeString(folder.resolve("prometheus.yml"), text);
    String address = "127.0.0.1:" + FreePorts.next();
    api = URI.create("http://" + address + "/api/v1/");
    process =
        Shell.start(
            List.of(
                "prometheus",
                "--config.file=" + config,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=" + address,
                "--log.level=warn"));
    process.getInputStream().close();
  }

  private static String adminAddresses(TestCluster cluster) {
    return cluster.nodes().stream()
        .map(node -> node.addresses().admin())
        .collect(Collectors.joining(", "));
  }

  static void require() {
    if (!Shell.has("prometheus") || !Shell.has("promtool")) {
      Needs.skip("prometheus is missing: it reads the metrics");
    }
  }

  static List<String> shippedAlarms() throws IOException {
    return ALARM
        .matcher(Files.readString(shipped(ALARMS)))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  static Path shipped(String file) {
    return SHIPPED.resolve(file);
  }

  /** What a query gives now; nothing while Prometheus starts. */
  List<Sample> ask(String query) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(api.resolve("query"))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "query=" + URLEncoder.encode(query, StandardCharsets.UTF_8)))
            .build();
    String body = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    JsonObject answer = JsonParser.parseString(body).getAsJsonObject();
    if (!answer.get("status").getAsString().equals("success")) {
      throw new AssertionError(query + ": " + body);
    }
    List<Sample> samples = new ArrayList<>();
    for (JsonElement each : answer.getAsJsonObject("data").getAsJsonArray("result")) {
      JsonObject sample = each.getAsJsonObject();
      samples.add(
          new Sample(
              sample.getAsJsonObject("metric"),
              Double.parseDouble(sample.getAsJsonArray("value").get(1).getAsString())));
    }
    return samples;
  }

  /** The names of the alarms that ring for this job now. */
  List<String> ringing(String job) throws IOException, InterruptedException {
    return ask("ALERTS{alertstate=\"firing\", job=\"" + job + "\"}").stream()
        .map(sample -> sample.label("alertname"))
        .toList();
  }

  /** Waits until a query gives just this. */
  void awaitValue(String query, double value) {
    Awaitility.await(query)
        // Until it is ready, Prometheus answers with plain text.
        .ignoreExceptions()
        .until(() -> ask(query).stream().map(Sample::value).toList(), List.of(value)::equals);
  }

  @Override
  public void close() {
    process.destroyForcibly();
    http.close();
  }
}
