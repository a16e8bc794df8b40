package io.caxton.client.cli.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.client.cli.Main;
import io.caxton.client.console.ExitCode;
import io.caxton.client.fake.FakeCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Payloads in files as people, Windows and spreadsheets save them. */
class TaskFilesTest {
  private static final Charset WINDOWS = Charset.forName("windows-1252");

  private final FakeCluster cluster = new FakeCluster(1);
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  @TempDir private Path dir;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldSubmitTheSameLinesHoweverTheyAreSaved() throws IOException {
    String text = "one\nGr\u00fc\u00dfe\n3 \n";
    for (byte[] saved :
        List.of(
            text.getBytes(StandardCharsets.UTF_8),
            ("\ufeff" + text).getBytes(StandardCharsets.UTF_8),
            ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE),
            text.replace('\n', '\r').getBytes(StandardCharsets.UTF_8),
            text.stripTrailing().concat(" ").getBytes(StandardCharsets.UTF_8),
            (text + "\n  \t\n").getBytes(StandardCharsets.UTF_8))) {
      assertThat(lines(saved)).containsExactly("one", "Gr\u00fc\u00dfe", "3 ");
    }
    assertThat(lines(text.getBytes(WINDOWS), "--encoding", "windows-1252"))
        .contains("Gr\u00fc\u00dfe");
  }

  @Test
  void shouldRefuseAFileOfAnotherEncodingBeforeItSendsAnything() throws IOException {
    Path file = Files.write(dir.resolve("lines"), "one\nGr\u00fc\u00dfe\n".getBytes(WINDOWS));

    assertThat(run("task", "submit", "--lines", file.toString())).isEqualTo(ExitCode.USAGE);

    assertThat(err.toString()).contains("line 2 is not UTF-8", "--encoding");
    assertThat(run("task", "submit", "--lines", file.toString(), "--encoding", "latin-nine"))
        .isEqualTo(ExitCode.USAGE);
    assertThat(cluster.state().executions()).isZero();
  }

  @Test
  void shouldSendAnyBytesOfALineIfAsked() throws IOException {
    byte[] bytes = {'c', 'a', 'f', (byte) 0xe9, 0};
    Path file = Files.write(dir.resolve("lines"), bytes);

    run("task", "submit", "--json", "--lines", file.toString(), "--encoding", "bytes");

    assertThat(payload(json().getAsJsonArray("task_ids").get(0).getAsString())).isEqualTo(bytes);
  }

  @Test
  void shouldSendJsonAsEveryAgentReadsIt() throws IOException {
    String text = "{\"name\": \"Gr\u00fc\u00dfe\"}\r\n";
    byte[] right = text.getBytes(StandardCharsets.UTF_8);
    assertThat(file("a.json", right)).isEqualTo(right);
    assertThat(file("b.json", ("\ufeff" + text).getBytes(StandardCharsets.UTF_8))).isEqualTo(right);
    assertThat(file("c.JSON", ("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE)))
        .isEqualTo(right);
    byte[] marked = ("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE);
    assertThat(file("any.bin", marked)).as("any other file as it is").isEqualTo(marked);
  }

  @Test
  void shouldRefuseJsonThatNoAgentReads() throws IOException {
    for (String bad :
        List.of("{\"a\": 1,}", "// x\n{}", "{'a': 1}", "{\u201ca\u201d: 1}", "{} {}", "")) {
      Path file = Files.writeString(dir.resolve("bad.json"), bad);
      assertThat(run("task", "submit", "--payload-file", file.toString()))
          .as(bad)
          .isEqualTo(ExitCode.USAGE);
      assertThat(err.toString()).contains("bad.json is not valid JSON", "--encoding bytes");
    }
    Path latin = Files.write(dir.resolve("latin.json"), "{\"a\": \"\u00fc\"}".getBytes(WINDOWS));
    assertThat(run("task", "submit", "--payload-file", latin.toString())).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("line 1 is not UTF-8");
  }

  private List<String> lines(byte[] saved, String... more) throws IOException {
    Path file = Files.write(dir.resolve("lines"), saved);
    List<String> arguments =
        new ArrayList<>(List.of("task", "submit", "--json", "--lines", file.toString()));
    arguments.addAll(List.of(more));
    assertThat(run(arguments.toArray(String[]::new))).as(err.toString()).isEqualTo(ExitCode.OK);
    List<String> payloads = new ArrayList<>();
    for (JsonElement id : json().getAsJsonArray("task_ids")) {
      payloads.add(new String(payload(id.getAsString()), StandardCharsets.UTF_8));
    }
    return payloads;
  }

  private byte[] file(String name, byte[] saved) throws IOException {
    Path file = Files.write(dir.resolve(name), saved);
    assertThat(run("task", "submit", "--id", name, "--payload-file", file.toString()))
        .as(err.toString())
        .isEqualTo(ExitCode.OK);
    return payload(name);
  }

  private byte[] payload(String taskId) {
    run("task", "get", taskId, "--json");
    return Base64.getDecoder().decode(json().get("payload").getAsString());
  }

  private JsonObject json() {
    return JsonParser.parseString(out.toString()).getAsJsonObject();
  }

  private int run(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--addresses=" + String.join(",", cluster.addresses()));
    return Main.commandLineFor(arguments)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(all.toArray(String[]::new));
  }
}
