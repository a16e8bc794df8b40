package io.caxton.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.config.Config;
import io.caxton.server.config.Setting;
import io.caxton.server.config.Settings;
import io.caxton.server.node.NodeServer;
import io.caxton.server.trace.TaskTraces;
import io.caxton.state.limit.Limits;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that docs/reference lists every setting, limit and metric. A failure shows the missing
 * row.
 */
class ReferenceTest {
  private static final Path DOCS = Path.of("../docs");
  private static final Pattern DOCUMENTED = Pattern.compile("`(caxton_[a-z0-9_]+)");
  private static final Pattern EXPORTED = Pattern.compile("(?m)^# TYPE (caxton_\\S+)");

  private static final String ONLY_WITH_TLS = "caxton_certificate_expiry_seconds";

  @TempDir Path directory;

  @Test
  void shouldHaveEverySetting() throws IOException {
    List<String> shown =
        rows("settings")
            .filter(row -> row.startsWith("| `") && !row.startsWith("| `CAXTON_"))
            .toList();

    assertThat(shown)
        .containsExactlyElementsOf(Settings.all().stream().map(ReferenceTest::row).toList());
  }

  @Test
  void shouldNameWhatTurnsTracesOn() throws IOException {
    assertThat(Files.readString(DOCS.resolve("reference/settings.md")))
        .contains(TaskTraces.SWITCHES.stream().map(name -> "`" + name + "`").toList());
  }

  @Test
  void shouldHaveEveryLimit() throws ReflectiveOperationException, IOException {
    List<String> shown = rows("limits").toList();

    assertThat(beginnings(Limits.BUILT_IN))
        .filteredOn(beginning -> shown.stream().noneMatch(row -> row.startsWith(beginning)))
        .map(beginning -> beginning + "… |")
        .isEmpty();
  }

  @Test
  void shouldHaveEveryMetricThatANodeExports() throws Exception {
    // given: an alarm on a name that no node exports never fires
    Set<String> anywhere = new TreeSet<>();
    try (Stream<Path> pages = Files.walk(DOCS)) {
      for (Path page : pages.filter(file -> file.toString().endsWith(".md")).toList()) {
        anywhere.addAll(names(DOCUMENTED, Files.readString(page)));
      }
    }
    anywhere.remove(ONLY_WITH_TLS);
    anywhere.remove("caxton_server"); // This is the pytest fixture.
    // These are fields that the framework adapters store.
    Stream.of(
            "calls",
            "counts",
            "deps",
            "format",
            "input",
            "invocation",
            "lost",
            "parts",
            "progress",
            "step",
            "turn",
            "usage")
        .forEach(field -> anywhere.remove("caxton_" + field));

    // when
    Set<String> exported = exported();

    // then
    assertThat(exported).containsAll(anywhere);
    Set<String> shown = names(DOCUMENTED, rows("metrics").collect(Collectors.joining("\n")));
    assertThat(exported)
        .filteredOn(name -> !shown.contains(name))
        .map(name -> "| `" + name + "` | … |")
        .isEmpty();
  }

  private static Stream<String> rows(String page) throws IOException {
    return Files.readString(DOCS.resolve("reference/" + page + ".md"))
        .lines()
        .filter(line -> line.startsWith("|"));
  }

  private static String row(Setting<?> setting) {
    return "| `%s` | %s | %s | %s |"
        .formatted(
            setting.name(),
            setting.defaultText().isEmpty() ? "" : "`" + setting.defaultText() + "`",
            range(setting),
            setting.meaning());
  }

  /** What a number is told that is too small. */
  private static String range(Setting<?> setting) {
    String between = "must be between ";
    try {
      assertThat(setting.parser().apply("-1")).isNotNull();
    } catch (IllegalArgumentException e) {
      if (e.getMessage().startsWith(between)) {
        return e.getMessage().substring(between.length()).replace(" and ", " to ");
      }
    }
    return "";
  }

  private static List<String> beginnings(Record limits) throws ReflectiveOperationException {
    List<String> beginnings = new ArrayList<>();
    for (RecordComponent limit : limits.getClass().getRecordComponents()) {
      Object value = limit.getAccessor().invoke(limits);
      if (value instanceof Record more) {
        beginnings.addAll(beginnings(more));
      } else {
        String number = String.format(Locale.ROOT, "%,d", ((Number) value).longValue());
        beginnings.add("| `" + limit.getName() + "` | " + number + " | ");
      }
    }
    return beginnings;
  }

  private Set<String> exported() throws Exception {
    int metricsPort = TestPorts.next();
    URI admin = URI.create("http://127.0.0.1:" + metricsPort);
    try (NodeServer node = NodeServer.start(config(metricsPort))) {
      // Queues are told of once there is one.
      Awaitility.await()
          .until(
              () ->
                  post(admin.resolve("/v1/tasks/submit"), "{\"tasks\": [{}]}").statusCode() == 200);
      return names(EXPORTED, post(admin.resolve("/metrics"), "").body());
    }
  }

  private static HttpResponse<String> post(URI uri, String body) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
            HttpResponse.BodyHandlers.ofString());
  }

  private Config config(int metricsPort) throws IOException {
    String client = "127.0.0.1:" + TestPorts.next();
    String raft = "127.0.0.1:" + TestPorts.next();
    return Config.read(
        Optional.empty(),
        Map.of(),
        Map.of(
            "data-dir",
            directory.toString(),
            "bootstrap",
            "true",
            "client-address",
            client,
            "raft-address",
            raft,
            "admin-address",
            "127.0.0.1:" + metricsPort,
            "peers",
            "n1=" + client + "/" + raft));
  }

  private static Set<String> names(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).collect(Collectors.toSet());
  }
}
