package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.server.EmbeddedNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir static Path directory;
  private static EmbeddedNode node;

  @BeforeAll
  static void start() {
    node = EmbeddedNode.start(directory, Instant.now());
  }

  @AfterAll
  static void stop() {
    node.close();
    HTTP.close();
  }

  private static HttpResponse<String> send(
      String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + node.adminAddress() + path))
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  private static JsonObject post(String path, String body, String... headers)
      throws IOException, InterruptedException {
    return json(send("POST", path, body, headers));
  }

  private static JsonObject json(HttpResponse<String> response) {
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }

  private static String submitted(JsonObject answer) {
    return answer
        .getAsJsonArray("results")
        .get(0)
        .getAsJsonObject()
        .getAsJsonObject("submitted")
        .get("task_id")
        .getAsString();
  }

  @Test
  void shouldDoAndReadWhatIsAsked() throws Exception {
    // given
    String id = submitted(post("/v1/tasks/submit", "{\"tasks\":[{\"payload_text\":\"hello\"}]}"));

    // then
    JsonObject task = json(send("GET", "/v1/tasks/get?task_id=" + id, "")).getAsJsonObject("task");
    assertThat(task.get("payload").getAsString()).isEqualTo("aGVsbG8=");
    assertThat(task.get("state").getAsString()).isEqualTo("TASK_STATE_PENDING");
    assertThat(task.get("attempt").getAsInt()).isZero();
  }

  @Test
  void shouldCountAChangeWithTheSameKeyOnce() throws Exception {
    // given
    String task = "{\"tasks\":[{\"queue\":\"keyed\"}]}";
    String id = submitted(post("/v1/tasks/submit", task, "Idempotency-Key", "k-1"));

    // when
    JsonObject again = post("/v1/tasks/submit", task, "Idempotency-Key", "k-1");
    String other = submitted(post("/v1/tasks/submit", task, "Idempotency-Key", "k-2"));

    // then
    assertThat(submitted(again)).isEqualTo(id).isNotEqualTo(other);
    assertThat(again.getAsJsonObject("applied").get("replayed").getAsBoolean()).isTrue();
    HttpResponse<String> another =
        send("POST", "/v1/tasks/submit", "{\"tasks\":[{}]}", "Idempotency-Key", "k-1");
    assertThat(another.statusCode()).isEqualTo(409);
    assertThat(json(another).get("reason").getAsString()).isEqualTo("IDEMPOTENCY_MISMATCH");
  }

  @Test
  void shouldRefuseAsTheTableOfErrorsSays() throws Exception {
    // given
    HttpResponse<String> missing = send("GET", "/v1/tasks/get?task_id=none", "");
    HttpResponse<String> malformed =
        send("POST", "/v1/tasks/submit", "{\"tasks\":[{\"id\":\"a b\"}]}");

    // then
    assertThat(missing.statusCode()).isEqualTo(404);
    assertThat(json(missing).get("reason").getAsString()).isEqualTo("NOT_FOUND");
    assertThat(json(missing).get("advice").getAsString()).startsWith("Check the id");
    assertThat(json(missing).get("definite").getAsBoolean()).isTrue();
    assertThat(malformed.statusCode()).isEqualTo(400);
    assertThat(json(malformed).get("field").getAsString()).isEqualTo("tasks[0].id");
    assertThat(send("GET", "/v1/tasks/submit", "").statusCode()).isEqualTo(405);
    assertThat(send("POST", "/v1/task/submit", "").body()).contains("tasks/submit");
    assertThat(send("POST", "/v1/tasks/submit", " ".repeat(5 << 20)).statusCode()).isEqualTo(413);
  }

  @Test
  void shouldStreamChangesFromWhereTheReaderWas() throws Exception {
    // given
    JsonObject first = post("/v1/tasks/submit", "{\"tasks\":[{\"id\":\"seen\"}]}");
    post("/v1/tasks/submit", "{\"tasks\":[{\"id\":\"unseen\"}]}");

    // when
    HttpRequest watch =
        HttpRequest.newBuilder(URI.create("http://" + node.adminAddress() + "/v1/watch?nouns=TASK"))
            .header("Last-Event-ID", first.getAsJsonObject("applied").get("position").getAsString())
            .build();
    try (Stream<String> lines = HTTP.send(watch, BodyHandlers.ofLines()).body()) {
      // then
      assertThat(lines.filter(line -> line.contains("\"changes\":[{")).findFirst().orElseThrow())
          .contains("\"unseen\"")
          .doesNotContain("\"seen\"");
    }
  }

  @Test
  void shouldKeepOtherSitesOut() throws Exception {
    String submit = "{\"tasks\":[{\"queue\":\"foreign\"}]}";
    assertThat(
            send("POST", "/v1/tasks/submit", submit, "Origin", "http://evil.example").statusCode())
        .isEqualTo(403);
    assertThat(send("POST", "/v1/tasks/submit", submit, "Origin", "null").statusCode())
        .isEqualTo(403);
    assertThat(send("GET", "/v1/tasks/list", "", "Sec-Fetch-Site", "cross-site").statusCode())
        .isEqualTo(403);
    assertThat(
            send("POST", "/v1/tasks/submit", submit, "Origin", "http://" + node.adminAddress())
                .statusCode())
        .isEqualTo(200);
    assertThat(statusForHost("evil.example")).isEqualTo("HTTP/1.1 403 Forbidden");
    assertThat(statusForHost("localhost:1")).isEqualTo("HTTP/1.1 200 OK");
  }

  /** Java's client sets the name itself. */
  private static String statusForHost(String host) throws IOException {
    String[] address = node.adminAddress().split(":");
    try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
      OutputStream out = socket.getOutputStream();
      out.write(
          ("GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
              .getBytes(StandardCharsets.US_ASCII));
      return new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
          .readLine();
    }
  }

  @Test
  void shouldDescribeEveryCall() throws Exception {
    // given
    String text = send("GET", "/openapi.json", "").body();
    JsonObject api = JsonParser.parseString(text).getAsJsonObject();

    // then
    assertThat(api.getAsJsonObject("paths").keySet())
        .contains(
            "/v1/tasks/submit",
            "/v1/queues/put",
            "/v1/messages/send",
            "/v1/events/append",
            "/v1/agents/register",
            "/v1/commit",
            "/v1/watch")
        .noneMatch(path -> path.contains("identity"));
    JsonObject schemas = api.getAsJsonObject("components").getAsJsonObject("schemas");
    TreeSet<String> referred = new TreeSet<>();
    Pattern.compile("#/components/schemas/([^\"]+)")
        .matcher(text)
        .results()
        .forEach(found -> referred.add(found.group(1)));
    assertThat(schemas.keySet()).containsAll(referred);
  }

  @Test
  void shouldServeTheConsoleWithAllItsFiles() throws Exception {
    HttpResponse<String> page = send("GET", "/", "");
    assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
        .contains("script-src 'self'");
    assertThat(page.body()).contains("app.js");
    for (String name : new String[] {"app.js", "style.css", "icon.svg", "pages/tasks.js"}) {
      assertThat(send("GET", "/" + name, "").statusCode()).as(name).isEqualTo(200);
    }
    assertThat(send("GET", "/../logback.xml", "").statusCode()).isEqualTo(404);
  }
}
