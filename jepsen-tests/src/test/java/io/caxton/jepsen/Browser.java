package io.caxton.jepsen;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.caxton.jepsen.host.Shell;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A Chromium without a window, driven by its DevTools protocol. */
final class Browser implements AutoCloseable {
  private static final String PROGRAM = "chromium";
  private static final Pattern LISTENS = Pattern.compile("ws://(127\\.0\\.0\\.1:[0-9]+)/");
  private static final int ANSWER_SECONDS_MAX = 60;

  private final Process process;
  private final HttpClient http = HttpClient.newHttpClient();
  private final WebSocket page;
  private final AtomicInteger number = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonObject>> asked = new ConcurrentHashMap<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();

  private Browser(Process process, String address) throws IOException, InterruptedException {
    this.process = process;
    HttpRequest tabs = HttpRequest.newBuilder(URI.create("http://" + address + "/json")).build();
    String answer = http.send(tabs, BodyHandlers.ofString()).body();
    String tab =
        JsonParser.parseString(answer).getAsJsonArray().asList().stream()
            .map(JsonElement::getAsJsonObject)
            .filter(one -> one.get("type").getAsString().equals("page"))
            .map(one -> one.get("webSocketDebuggerUrl").getAsString())
            .findFirst()
            .orElseThrow();
    page = http.newWebSocketBuilder().buildAsync(URI.create(tab), new Answers()).join();
    ask("Runtime.enable", Map.of());
    ask("Page.enable", Map.of());
  }

  static boolean isInstalled() {
    return Shell.has(PROGRAM);
  }

  static Browser start(Path folder) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                PROGRAM,
                "--headless=new",
                "--disable-component-update",
                "--disable-sync",
                "--disable-gpu",
                "--hide-scrollbars",
                "--disable-background-networking",
                "--no-first-run",
                "--remote-debugging-port=0",
                "--user-data-dir=" + folder.resolve("browser"),
                "about:blank"));
    if (System.getProperty("user.name").equals("root")) {
      // Chromium's sandbox does not start as root.
      command.add(1, "--no-sandbox");
    }
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      Matcher listens = LISTENS.matcher(line);
      if (listens.find()) {
        Thread.startVirtualThread(() -> output.lines().forEach(more -> {}));
        return new Browser(process, listens.group(1));
      }
    }
    throw new IOException("the browser ended before it could be used");
  }

  private final class Answers implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      text.append(data);
      if (last) {
        JsonObject message = JsonParser.parseString(text.toString()).getAsJsonObject();
        text.setLength(0);
        if (message.has("id")) {
          asked.remove(message.get("id").getAsInt()).complete(message);
        } else if (message.get("method").getAsString().equals("Runtime.exceptionThrown")) {
          faults.add(message.toString());
        }
      }
      socket.request(1);
      return null;
    }
  }

  private JsonObject ask(String method, Map<String, ?> parameters) {
    JsonObject question = new JsonObject();
    int id = number.incrementAndGet();
    question.addProperty("id", id);
    question.addProperty("method", method);
    JsonObject given = new JsonObject();
    parameters.forEach((name, value) -> given.add(name, primitive(value)));
    question.add("params", given);
    CompletableFuture<JsonObject> answer = new CompletableFuture<>();
    asked.put(id, answer);
    page.sendText(question.toString(), true).join();
    JsonObject told = answer.orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS).join();
    if (told.has("error")) {
      throw new IllegalStateException(told.toString());
    }
    return told.getAsJsonObject("result");
  }

  private static JsonPrimitive primitive(Object value) {
    return switch (value) {
      case Boolean yes -> new JsonPrimitive(yes);
      case Number amount -> new JsonPrimitive(amount);
      default -> new JsonPrimitive(value.toString());
    };
  }

  void size(int width, int height) {
    ask(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  void acceptTestCertificates() {
    ask("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
  }

  void open(String address) {
    ask("Page.navigate", Map.of("url", address));
  }

  /** What a script in the page says, as text. */
  String eval(String script) {
    JsonObject told =
        ask(
            "Runtime.evaluate",
            Map.of("expression", script, "returnByValue", true, "awaitPromise", true));
    if (told.has("exceptionDetails")) {
      throw new IllegalStateException(script + ": " + told);
    }
    JsonElement value = told.getAsJsonObject("result").get("value");
    return value == null || value.isJsonNull() ? "" : value.getAsString();
  }

  /** While a page is left for another one, nothing can be asked. */
  void awaitTrue(String what, String script) {
    Awaitility.await(what)
        .ignoreExceptions()
        .until(() -> eval("String(Boolean(" + script + "))").equals("true"));
  }

  void picture(Path file) throws IOException {
    String data = ask("Page.captureScreenshot", Map.of("format", "png")).get("data").getAsString();
    Files.write(file, Base64.getDecoder().decode(data));
  }

  /** Errors that no script of the page caught. */
  List<String> faults() {
    return faults;
  }

  @Override
  public void close() {
    page.abort();
    http.shutdownNow();
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
