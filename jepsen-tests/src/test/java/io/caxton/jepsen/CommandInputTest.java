package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.client.CaxtonClient;
import io.caxton.server.EmbeddedNode;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line takes input as typed or rejects it, and shows how it was understood. */
@Tag("api")
@Tag("slow")
class CommandInputTest {
  @TempDir private static Path dir;
  private static EmbeddedNode node;

  @BeforeAll
  static void start() {
    node = EmbeddedNode.start(dir.resolve("node"), Instant.now());
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Cli.Result run(String line, String... more) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.add("--addresses=" + node.address());
    words.addAll(List.of(more));
    return Cli.run(words);
  }

  private static String ok(String line, String... more) {
    return run(line, more).succeeded().output().strip();
  }

  private static JsonObject json(String line) {
    return JsonParser.parseString(ok(line, "--json")).getAsJsonObject();
  }

  private static String payload(String... arguments) {
    return json("task get " + ok("task submit", arguments)).get("payload_text").getAsString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-high",
        "--json",
        "-h",
        "--",
        "--queue=a",
        "@@a",
        "list",
        "\"a\"",
        "a\\\"b=,\"",
        "${user.home}"
      })
  void shouldTakeValuesAsTyped(String text) {
    assertThat(payload("--payload=" + text)).isEqualTo(text);
    assertThat(payload("--", text)).isEqualTo(text);
    String id = ok("task submit x", "--label=k=" + text);
    assertThat(
            json("task get " + id)
                .getAsJsonArray("labels")
                .get(0)
                .getAsJsonObject()
                .get("value")
                .getAsString())
        .isEqualTo(text);
    var server =
        io.caxton.server.Main.commandLine()
            .parseArgs("config", "--bootstrap", "--data-dir=" + text)
            .subcommand();
    assertThat(server.matchedOptionValue("--data-dir", "")).isEqualTo(text);
    assertThat(server.matchedOptionValue("--bootstrap", "")).isEqualTo("true");
  }

  @Test
  void shouldAcceptZeroWhereItMeansNoLimit() {
    run("schedule put endless --every 1h --runs-max 0").succeeded();
    run("question ask patient Ship? --to support --within 0").succeeded();
  }

  @Test
  void shouldReadServerOptionsFromAnArgumentFile() throws IOException {
    Path file = Files.writeString(dir.resolve("options"), "--node-id n7");
    var server = io.caxton.server.Main.commandLine().parseArgs("config", "@" + file).subcommand();
    assertThat(server.matchedOptionValue("--node-id", "")).isEqualTo("n7");
  }

  @Test
  void shouldNotReadAFileNamedByAnAtSign() throws IOException {
    String text = "@" + Files.writeString(dir.resolve("alice"), "contents");
    assertThat(payload(text)).isEqualTo(text);
    assertThat(payload("--payload", text)).isEqualTo(text);
  }

  @Test
  void shouldEndAListOfIdsAtTheNextOption() {
    assertThat(
            json("task cancel " + ok("task submit a") + " " + ok("task submit b"))
                .getAsJsonArray("tasks"))
        .hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "task submit -high | Unknown option",
        "task submit --payload --json | --payload=--json",
        "task submit x --attempts 0 | --attempts is 0",
        "task submit x --deadline 0 | --deadline is 0",
        "task submit x --delay 1M | ambiguous",
        "task submit x --delay 1m30m | twice",
        "task submit x --delay 1.5ms | whole number",
        "task submit x --id= | --id is empty",
        "task submit x --label a=1 --label a=2 | one key twice",
        "task submit x --charge a:b=-1 | is -1",
        "task submit x --needs-provider | without --capability",
        "task submit x --encoding latin1 | without --payload-file",
        "task submit x --backoff 1m --backoff-max 1s | at most --backoff-max",
        "task submit x --backoff-percent 2 | 100 to 1000",
        "task bulk purge --state completed --queue= | --queue is empty",
        "task list --state , | empty item",
        "queue put z --retention 0 | --retention is 0",
        "queue put z --rate-period 1m | without --rate",
        "queue update z | no setting",
        "queue update z --rate 1 --reset rate | contradicts",
        "task submit x --at 2040-01-01T00:00 | offset",
        "task submit x --at 2040-01-01T00:00Z --delay 1s | cannot be combined",
        "queue list --limit 0 | --limit is 0",
        "schedule put z --every 1h --catch-up-max 3 | without --catch-up all",
        "saga submit --step a=b --undo-attempts 3 | without --undo",
        "saga submit --step a=b --undo a=c --undo a=d --step c=d | must follow its own --step",
        "watch --noun agent --queue q --for 1ms | without --noun task"
      })
  void shouldRejectWhatItWouldIgnoreOrReinterpret(String line, String message) {
    Cli.Result result = run(line);
    assertThat(result.output()).contains(message);
    assertThat(result.exitCode()).isEqualTo(2);
  }

  @Test
  void shouldRespectAByteOrderMarkBesideANamedEncoding() throws IOException {
    String file = "--payload-file=" + Files.writeString(dir.resolve("marked"), "\ufeffM\u00fcller");
    assertThat(payload(file, "--encoding=UTF-8")).isEqualTo("M\u00fcller");
    assertThat(run("task submit", file, "--encoding=windows-1252").output())
        .contains("byte order mark");
  }

  @Test
  void shouldRejectAWatchFromTheFuture() {
    Cli.Result result = run("watch --from 999999999 --for 1ms");
    assertThat(result.output()).containsPattern("this cluster is at position \\d+");
    assertThat(result.exitCode()).isEqualTo(1);
  }

  @Test
  void shouldRejectFollowingAJournalFromBeyondItsEnd() {
    ok("conversation send c hello --from me --to me");
    assertThat(run("agent journal me --follow --from 9 --count 0").output())
        .contains("the last event is 0");
  }

  @Test
  void shouldSetBackoffWhereverTasksAreDescribed() {
    String options =
        " --attempts 3 --backoff 30s --backoff-max 10m --backoff-percent 150 --jitter-percent 5";
    for (String shown :
        List.of(
            "task get " + ok("task submit x" + options),
            "saga get " + ok("saga submit --step a=b" + options),
            "queue put retried" + options,
            "queue update default" + options,
            "schedule put retried --every 1h" + options)) {
      assertThat(ok(shown, "--json"))
          .contains(
              "\"attempts_max\":3,\"backoff_initial_millis\":30000,\"backoff_max_millis\":600000,\"backoff_percent\":150,\"jitter_percent\":5");
    }
  }

  @Test
  void shouldReportWhatAPutOfAScheduleOrRouteReset() {
    String schedule =
        "schedule put nightly report --cron @daily --zone Europe/Berlin --overlap allow";
    assertThat(ok(schedule) + ok(schedule)).doesNotContain("reset");
    assertThat(ok("schedule put nightly --cron @daily"))
        .contains("Europe/Berlin", "reset overlap", "reset task payload");
    ok("route put r --to capability:r --strategy round-robin");
    assertThat(ok("route put r --to capability:r")).contains("reset routing strategy");
  }

  @Test
  void shouldReportWhatAQueuePutReset() {
    assertThat(ok("queue put q --retention 31d")).doesNotContain("reset");
    assertThat(ok("queue put q --running-max 5"))
        .contains("reset retention to its default (was 31d)");
    assertThat(ok("queue put q --json"))
        .contains("\"reset\":[{\"field\":\"running_max\",\"previous\":5}]");
  }

  @Test
  void shouldKeepAllConcurrentQueueUpdates() {
    ok("queue put shared --retention 31d --rate 3 --backoff 2s");
    List<String> fields = List.of("running_max", "tasks_max", "retention_tasks", "dead_tasks_max");
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      fields.stream()
          .map(
              field ->
                  CompletableFuture.runAsync(
                      () -> ok("queue update shared --" + field.replace('_', '-') + " 7"), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    JsonObject queue = json("queue update shared --reset rate --attempts 2");
    assertThat(fields).allMatch(field -> queue.get(field).getAsInt() == 7);
    assertThat(queue.toString())
        .contains(
            "\"retention_millis\":2678400000",
            "\"rate_tasks\":0",
            "\"attempts_max\":2,\"backoff_initial_millis\":2000");
    assertThat(run("queue update mistyped --rate 1").exitCode()).isEqualTo(3);
  }

  @Test
  void shouldRepeatASubmitWithARelativeDeadline() {
    ok("task submit x --id urgent --deadline 1h");
    assertThat(ok("task submit x --id urgent --deadline 1h")).contains("already exists");
    assertThat(run("task submit x --id urgent --deadline 61m").output())
        .contains("different content");
    JsonObject task = json("task get urgent");
    assertThat(task.get("deadline_wall_millis").getAsLong())
        .isEqualTo(task.get("submitted_wall_millis").getAsLong() + 3_600_000);
  }

  @Test
  void shouldSubmitATaskForAWallClockTime() {
    String submit = "task submit x --id later --at 2040-06-15T14:00+02:00";
    assertThat(ok(submit)).contains("due 2040-06-1");
    ok(submit);
    assertThat(json("task get later").get("due_wall_millis").getAsLong())
        .isEqualTo(Instant.parse("2040-06-15T12:00:00Z").toEpochMilli());
  }

  @Test
  void shouldRepeatAScheduleAfterItsTime() {
    String put = "schedule put once x --queue once --at " + node.now().plusSeconds(60);
    ok(put);
    node.advance(Duration.ofSeconds(61), Duration.ofSeconds(20));
    ok(put);
    assertThat(run(put + " --priority 1").output()).contains("would never run");
  }

  @Test
  void shouldRepeatSagasQuestionsAndAnswers() {
    for (int i = 0; i < 2; i++) {
      ok("saga submit --id trip --step a=b --undo a=c --step d=e --step f=g --undo f=h");
      ok("question ask ship Ship? --choices yes,no --within 1d");
      ok("question answer ship yes --by ann");
    }
    assertThat(run("question answer ship no --by ann").output()).contains("answered first");
    assertThat(run("question answer ship yes --by bob").output()).contains("answered first");
  }

  @ParameterizedTest
  @ValueSource(longs = {1_900_000_000L, 1_900_000_000_000_000L, 1_900_000_000_000_000_000L})
  void shouldRejectTimestampsInOtherUnits(long time) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(node.address()).build()) {
      Schedule schedule =
          Schedule.newBuilder()
              .setId("unit")
              .setSpec(
                  ScheduleSpec.newBuilder().setAt(ScheduleSpec.At.newBuilder().setWallMillis(time)))
              .build();
      assertThatThrownBy(() -> client.schedules().put(schedule, OptionalLong.empty()).join())
          .hasMessageContaining("must be milliseconds");
    }
  }
}
