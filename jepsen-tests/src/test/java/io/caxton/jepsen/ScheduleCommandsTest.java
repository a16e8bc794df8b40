package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RegisterAgentRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an operator does with schedules, and asks of tasks, at a real server. */
@Tag("api")
class ScheduleCommandsTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  private CaxtonClient client;

  @BeforeEach
  void start() {
    client = shared.client();
  }

  @Test
  void shouldPutShowPauseResumeTriggerAndDelete() {
    JsonObject put =
        shared.json(
            "schedule",
            "put",
            "nightly",
            "report",
            "--cron",
            "30 2 * * *",
            "--zone",
            "Europe/Berlin",
            "--queue",
            "reports",
            "--catch-up",
            "one",
            "--expect",
            "0");
    assertThat(put.get("state").getAsString()).isEqualTo("ACTIVE");
    await("its first instant")
        .until(
            () ->
                CaxtonException.join(
                            client.schedules().get("nightly", ReadOptions.getDefaultInstance()))
                        .getSchedule()
                        .getNextInstant()
                    > System.currentTimeMillis());
    assertThat(shared.caxton("schedule", "get", "nightly").succeeded().output())
        .contains("30 2 * * * Europe/Berlin")
        .contains("report")
        .containsPattern("next +[0-9-]+ 02:30:00 \\+0[12]:00 Europe/Berlin");

    assertThat(
            shared
                .json("schedule", "pause", "nightly", "--note", "holidays")
                .get("state")
                .getAsString())
        .isEqualTo("PAUSED");
    assertThat(shared.caxton("schedule", "list", "--state", "paused").succeeded().output())
        .contains("nightly");
    String taskId = shared.json("schedule", "trigger", "nightly").get("task_id").getAsString();
    assertThat(taskId).startsWith("nightly/now-");
    Cli.Result overlaps = shared.caxton("schedule", "trigger", "nightly");
    assertThat(overlaps.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(overlaps.output()).contains("SCHEDULE_OVERLAP").contains(taskId);
    assertThat(shared.json("schedule", "resume", "nightly").get("state").getAsString())
        .isEqualTo("ACTIVE");

    assertThat(shared.caxton("schedule", "delete", "nightly").succeeded().output())
        .contains("deleted");
    assertThat(shared.caxton("schedule", "get", "nightly").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
    assertThat(shared.caxton("schedule", "list").succeeded().output()).contains("no schedules");
  }

  @Test
  void shouldRefuseWhatMakesNoSense() {
    Cli.Result cron = shared.caxton("schedule", "put", "s", "--cron", "every day");
    assertThat(cron.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(cron.output()).contains("schedule.spec.cron.expression").contains("every day");
    assertThat(shared.caxton("schedule", "put", "s", "--every", "5m", "--zone", "UTC").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(shared.caxton("schedule", "put", "s").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(shared.caxton("schedule", "put", "s", "--at", "tomorrow").output())
        .contains("is not a valid time");
    assertThat(shared.caxton("schedule", "put", "s", "--at", "2020-01-01T00:00:00Z").output())
        .contains("SCHEDULE_NEVER");
  }

  @Test
  void shouldExplainWhyATaskWaits() {
    shared.caxton("task", "submit", "hello", "--id", "t1", "--queue", "q").succeeded();
    assertThat(shared.caxton("task", "explain", "t1").succeeded().output())
        .contains("to claim it from queue \"q\"")
        .contains("No agent");
    CaxtonException.join(
        client
            .agents()
            .register(
                RegisterAgentRequest.newBuilder()
                    .setAgentId("worker")
                    .setLeaseMillis(600_000)
                    .build()));

    JsonObject explained = shared.json("task", "explain", "t1");

    assertThat(explained.getAsJsonArray("able_agents").get(0).getAsString()).isEqualTo("worker");
    assertThat(explained.get("attempts_left").getAsInt()).isEqualTo(5);
    assertThat(explained.getAsJsonArray("remarks").toString())
        .contains("READY")
        .contains("NO_CLAIM");
    assertThat(shared.caxton("task", "explain", "nobody").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }
}
