package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.console.ExitCode;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.client.run.Budgets;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("api")
@Tag("slow")
class RunCommandsTest {
  @RegisterExtension static final SharedNode NODE = new SharedNode();

  private static final Workflow<String, String> JOB =
      Workflow.of("job", String.class, String.class);

  private final CaxtonClient client = NODE.client();
  private Worker worker;

  private RunHandle<String> start(WorkflowHandler<String, String> handler) {
    worker = Worker.builder(client).handle(JOB, handler).start();
    return JOB.submit(client, "t", "input");
  }

  @AfterEach
  void stopWorker() {
    if (worker != null) {
      worker.close();
    }
  }

  private static String caxton(String line) {
    return NODE.caxton(line.split(" ")).succeeded().output();
  }

  private static void assertFails(int exitCode, String message, String line) {
    Cli.Result result = NODE.caxton(line.split(" "));
    assertThat(result.output()).contains(message);
    assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
  }

  private void awaitSuspension(String id) {
    Awaitility.await()
        .until(
            () -> client.tasks().get(id).join(),
            task ->
                task.getState() == TaskState.TASK_STATE_PENDING && !task.getWaitsFor().isEmpty());
  }

  @Test
  void shouldShowTracebacksAndKeptResultsAsPlainText() {
    FailedRun.record(client, NODE.address());
    for (String command : List.of("run show t", "task get t", "task explain t", "dead get t")) {
      assertThat(caxton(command))
          .contains("Traceback of attempt 1:\n  shop.py, line 7\n  KeyError: 'price'");
    }
    assertThat(caxton("run show t"))
        .contains(
            "HttpError; status 429; busy",
            "unusable; kept result receipt-88",
            "Traceback of quote:\n  <img src=x>\n      at quote\\u001b");
    assertThat(caxton("run show t --key quote"))
        .containsSubsequence("HttpError", "429", "Traceback:");
  }

  @Test
  void shouldShowAndRaiseASpendingCap() {
    caxton("budget put acme tokens 100");
    caxton(
        "task submit \"x\" --id t --queue job --charge acme:tokens=20 --cap tokens=10 --cap-ask"
            + " finance");
    worker = Worker.builder(client).handle(JOB, (run, input) -> input).start();
    awaitSuspension("t");
    assertThat(caxton("task explain t"))
        .contains("the spending cap of task t", "asks a person for more");
    assertThat(caxton("budget list")).doesNotContain("cap@");
    caxton("run cap t tokens=30");
    Awaitility.await()
        .untilAsserted(
            () ->
                assertThat(caxton("run show t"))
                    .contains("20 of 30 tokens spent by t and its descendants"));
    assertFails(ExitCode.USAGE, "need --cap", "task submit x --cap-ask finance");
  }

  @Test
  void shouldNotListTheAgentsOfOtherQueuesAsEligible() {
    start((run, input) -> run.signal("wait", "go", String.class));
    awaitSuspension("t");
    caxton("task submit x --id other --queue unserved");
    assertThat(caxton("task explain other"))
        .containsPattern("eligible agents +none")
        .contains("serve only other queues");
    assertThat(NODE.json("task", "explain", "t").getAsJsonArray("able_agents")).hasSize(1);
  }

  @Test
  void shouldExplainARaceAndEndItWithASignal() throws Exception {
    RunHandle<String> handle =
        start(
            (run, input) -> {
              Pending<String> paid = run.startSignal("payment", "paid", String.class);
              run.any(
                  "first",
                  paid,
                  run.startSleep("deadline", Duration.ofDays(30)),
                  run.start("check", Workflow.of("unserved", String.class, String.class), input),
                  run.startQuestion("ok", Ask.of("Is it 100%?")));
              return paid.get();
            });
    awaitSuspension("t");
    caxton("run signal t payed");
    assertThat(caxton("task explain t"))
        .contains(
            "next change",
            "first of 4 waits",
            "'caxton run signal t paid'",
            "sleeping at \"deadline\" until",
            "child \"check\" in queue \"unserved\"",
            "Is it 100%?");
    assertThat(caxton("run show t"))
        .containsPattern("BUFFERED +name payed")
        .containsPattern("child +check +WAITING +task \\w+/check");
    assertFails(ExitCode.USAGE, "not valid JSON", "run signal t paid card");
    assertThat(caxton("run signal t paid \"card\" --id e1")).contains("sent signal");
    assertThat(handle.result(Clusters.PATIENCE)).isEqualTo("card");
    assertThat(
            NODE.json("run", "signal", "t", "paid", "\"card\"", "--id=e1")
                .get("duplicate")
                .getAsBoolean())
        .isTrue();
    assertFails(ExitCode.FAILED, "TASK_FINISHED", "run signal t paid --json");
    assertThat(caxton("run show t")).contains("winner payment");
  }

  @Test
  void shouldShowCostAndFailuresAndForkFromAStep() throws Exception {
    client.budgets().put(Budgets.charge("acme", "cents", 100), Duration.ZERO).join();
    EffectPolicy charged = EffectPolicy.REPEAT.charging(Budgets.charge("acme", "cents", 7));
    AtomicInteger calls = new AtomicInteger();
    start(
            (run, input) -> {
              int quote =
                  run.effect("quote", Integer.class, charged, call -> calls.incrementAndGet());
              if (run.id().equals("t") && run.task().attempt() == 1) {
                throw new IOException("\u001b[2Jbroken");
              }
              run.step("draft", String.class, () -> "\u009b" + "日".repeat(500));
              return input
                  + quote
                  + run.effect("pay", Integer.class, charged, call -> calls.incrementAndGet());
            })
        .result(Clusters.PATIENCE);
    assertThat(caxton("run show t"))
        .containsSubsequence(
            "14 cents (acme)", "quote", "FAILED", "\\u001b[2Jbroken", "draft", "日...", "pay")
        .doesNotContain("\u001b", "\u009b");
    assertThat(caxton("run show t --key draft")).contains("日".repeat(500)).doesNotContain("\u009b");
    assertThat(NODE.json("run", "fork", "t", "--from=draft", "--preview").get("repeated_effects"))
        .hasToString("[\"pay\"]");
    assertFails(ExitCode.NOT_FOUND, "drfat", "run fork t --from drfat");
    assertFails(ExitCode.NOT_FOUND, "drfat", "run show t --key drfat");

    String fork = caxton("run fork t --from draft --payload \"other\"").strip();

    assertThat(JOB.handle(client, fork).result(Clusters.PATIENCE)).isEqualTo("other13");
    assertThat(caxton("run show " + fork))
        .containsPattern("forked from +t")
        .containsPattern("reused .* quote");
    assertThat(NODE.json("run", "show", fork).get("cost").toString()).contains("\"amount\":7");
  }

  @Test
  void shouldSettleAnUnknownOutcomeBothWays(@TempDir Path folder) throws Exception {
    AtomicInteger calls = new AtomicInteger();
    RunHandle<String> handle =
        start(
            (run, input) ->
                run.effect(
                    "pay",
                    String.class,
                    EffectPolicy.holdFor("ops"),
                    call -> {
                      calls.incrementAndGet();
                      throw new SocketTimeoutException("no response");
                    }));
    awaitSuspension("t");
    assertThat(caxton("run show t")).containsPattern("pay +UNKNOWN");
    assertThat(caxton("run show t --key pay/unknown-1")).contains("question");

    caxton("effect settle t pay --retry");
    awaitSuspension("t");
    NODE.json(
        "effect",
        "settle",
        "t",
        "pay",
        "--by=billing",
        "--result-file=" + Files.writeString(folder.resolve("result"), "\"receipt\"\n"));

    assertThat(handle.result(Clusters.PATIENCE)).isEqualTo("receipt");
    assertThat(calls).hasValue(2);
    assertThat(caxton("run show t")).contains("2 tries", "billing");
  }

  @Test
  void shouldExportEveryPageOfAHistory() throws Exception {
    start(
            (run, input) -> {
              for (int i = 0; i < 8; i++) {
                run.step("s" + i, String.class, () -> "x".repeat(300_000));
              }
              return input;
            })
        .result(Clusters.PATIENCE);

    GetRunResponse.Builder exported = GetRunResponse.newBuilder();
    JsonFormat.parser().merge(caxton("run export t"), exported);

    assertThat(exported.getEntriesList())
        .hasSize(8)
        .allMatch(entry -> entry.getResult().size() == 300_002);
    assertThat(exported.getNextPageToken()).isEmpty();
    assertThat(exported.getRun().getTask().getPayload().toStringUtf8()).isEqualTo("\"input\"");
    assertThat(caxton("run show --by-run-id " + exported.getRun().getRunId()))
        .contains("s7")
        .hasSizeLessThan(2_000);
  }

  @Test
  void shouldRejectMistakes() {
    JOB.submit(client, "t", "input");

    assertThat(caxton("run show t")).contains("no recorded history");
    assertFails(ExitCode.NOT_FOUND, "typo", "run export typo");
    assertFails(ExitCode.NOT_FOUND, "typo", "run signal typo paid text --raw");
    assertFails(
        ExitCode.USAGE, "both as text and as a file", "run signal t paid 1 --payload-file f");
    assertFails(ExitCode.USAGE, "--from KEY", "run fork t");
    assertFails(ExitCode.FAILED, "has not finished", "run fork t --from-start");
    assertFails(ExitCode.USAGE, "exactly one", "effect settle t pay");
    assertFails(ExitCode.USAGE, "exactly one", "effect settle t pay --retry --result 1");
  }
}
