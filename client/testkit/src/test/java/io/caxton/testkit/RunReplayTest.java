package io.caxton.testkit;

import static io.caxton.client.durable.HistoryEntry.State.DONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.v1.NewQuestion;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RunReplayTest {
  record Order(String id, int cents) {}

  record Retyped(String id, boolean cents) {}

  private static final Duration DAY = Duration.ofDays(1);
  private static final Workflow<String, String> REFUND =
      Workflow.of("refund", String.class, String.class);

  private final TestCluster caxton = TestCluster.start();
  private final CaxtonClient client = caxton.client();
  private final AtomicInteger calls = new AtomicInteger();
  private final Map<String, RunReplay> exports = new HashMap<>();

  private <T> T called(T result) {
    calls.incrementAndGet();
    return result;
  }

  /** The recorded code, with the changes that are named. */
  private WorkflowHandler<String, String> refund(String changes) {
    Predicate<String> has = List.of(changes.split(" ", -1))::contains;
    return (run, id) -> {
      if (has.test("add") || (has.test("guard") && run.version("v", 1) == 1)) {
        run.step("check", () -> called(""));
      }
      if (has.test("uuid")) {
        run.uuid("token");
      }
      if (has.test("retype")) {
        run.step("load", Retyped.class, () -> called(null));
      }
      Order order =
          has.test("kind")
              ? run.effect("load", Order.class, call -> called(null))
              : run.step("load", Order.class, () -> called(new Order(id, 900)));
      if (!has.test("remove")) {
        run.now("at");
      }
      if (has.test("throw")) {
        throw new IllegalStateException("a bug");
      }
      run.say("asking");
      run.approve("approve", "Refund?", has.test("approval") ? id : order);
      run.sleep(has.test("nap") ? "nap" : "wait", DAY);
      String receipt =
          run.effect(
              has.test("rename") ? "send" : "pay",
              String.class,
              call -> run.step("nested", String.class, () -> called("paid")));
      return has.test("result") ? "other" : receipt;
    };
  }

  private RunReplay export(String id) {
    return RunReplay.ofJson(caxton.export(id));
  }

  @BeforeAll
  void recordRuns() {
    try (Worker worker = Worker.builder(client).handle(REFUND, refund("")).start()) {
      RunHandle<String> run = REFUND.submit(client, "A7");
      RunHandle<String> cancelled = REFUND.submit(client, "A8");
      caxton.advance(Duration.ZERO);
      cancelled.cancel();
      exports.put("cancelled", export(cancelled.id()));
      exports.put("asking", export(run.id()));
      run.answer("approve", "yes", "support");
      caxton.advance(Duration.ZERO);
      exports.put("sleeping", export(run.id()));
      caxton.advance(DAY);
      exports.put("completed", export(run.id()));
      RunHandle<String> fork = run.fork("pay");
      fork.result();
      exports.put("forked", export(fork.id()));
    }
    exports.put("new", export(REFUND.submit(client, "A9").id()));
  }

  @AfterAll
  void close() {
    caxton.close();
  }

  private static WorkflowHandler<String, String> withTools(int mails) {
    return (run, input) -> {
      try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
        pool.execute(() -> run.effect("ask", Boolean.class, call -> run.approve("ok", "Pay?", 1)));
        for (int i = 0; i < mails; i++) {
          String key = "mail-" + i;
          pool.execute(() -> run.effect(key, String.class, call -> "sent"));
        }
      }
      return "";
    };
  }

  @Test
  void shouldCheckTheSiblingsOfAWaitingThread() throws Exception {
    Workflow<String, String> tools = Workflow.of("tools", String.class, String.class);
    try (Worker worker = Worker.builder(client).handle(tools, withTools(20)).start()) {
      RunHandle<String> handle = tools.submit(client, "");
      handle.awaitQuestion("ask/ok", Duration.ofSeconds(30));
      // The run can be suspended between two jobs of the pool, so advance() may return too early.
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> handle.history().stream().filter(e -> e.state() == DONE).count() == 20);
      RunReplay replay = export(handle.id());
      assertThat(replay.against(tools, withTools(20)))
          .isEqualTo(new ReplayReport(handle.id(), List.of(), List.of()));
      assertThat(replay.against(tools, withTools(19)).differences())
          .extracting(ReplayReport.Difference::key)
          .containsExactly("mail-19");
    }
  }

  private static WorkflowHandler<String, String> withBatch(boolean marked) {
    return (run, input) -> {
      try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
        for (String key : List.of("pay-1", "pay-2")) {
          pool.execute(() -> run.effect(key, String.class, call -> "paid"));
        }
      }
      String key = marked && run.version("sms-added", 1) == 1 ? "sms" : "mail";
      run.approve(key, "Send?", 1);
      return key;
    };
  }

  @Test
  void shouldAcceptAMarkerThatAConcurrentRunHasPassed() throws Exception {
    Workflow<String, String> batch = Workflow.of("batch", String.class, String.class);
    RunHandle<String> handle = batch.submit(client, "");
    try (Worker worker = Worker.builder(client).handle(batch, withBatch(false)).start()) {
      handle.awaitQuestion("mail", Duration.ofSeconds(30));
    }
    assertThat(summary(export(handle.id()).against(batch, withBatch(true)))).isEmpty();
    handle.answer("mail", "yes", "support");
    try (Worker worker = Worker.builder(client).handle(batch, withBatch(true)).start()) {
      assertThat(handle.result(Duration.ofSeconds(30))).isEqualTo("mail");
    }
    assertThat(summary(export(handle.id()).against(batch, withBatch(true)))).isEmpty();
  }

  private static String summary(ReplayReport report) {
    return report.differences().stream()
        .map(one -> (one.kind() + " " + one.key()).strip())
        .collect(Collectors.joining("; "));
  }

  @ParameterizedTest
  @CsvSource({
    "new, add rename, ''",
    "asking, none, ''",
    "cancelled, none, ''",
    "completed, none, ''",
    "forked, none, ''",
    "completed, guard, ''",
    "sleeping, guard rename result, ''",
    "sleeping, add, ADDED check",
    "sleeping, uuid, ADDED token",
    "sleeping, remove, REMOVED at",
    "sleeping, nap, RENAMED nap",
    "sleeping, throw, FAILED",
    "asking, approval, CHANGED_APPROVAL approve",
    "completed, rename, RENAMED send",
    "completed, kind, CHANGED_KIND load",
    "completed, retype, UNDECODABLE load",
    "completed, result, DIFFERENT_RESULT",
    "completed, add remove approval rename, ADDED check; CHANGED_APPROVAL approve; RENAMED send;"
        + " REMOVED at"
  })
  void shouldReportDifferencesWithoutMakingCalls(String export, String changes, String expected) {
    int before = calls.get();

    ReplayReport report = exports.get(export).against(REFUND, refund(changes));

    assertThat(summary(report)).as("%s", report).isEqualTo(expected);
    assertThat(calls).hasValue(before);
  }

  @Test
  void shouldAcceptUnchangedRacesChildrenAndFailures() {
    Workflow<String, String> parent = Workflow.of("parent", String.class, String.class);
    Workflow<String, String> child = Workflow.of("child", String.class, String.class);
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          DurableRun.Cleanup cleanup = run.onCancel("undo", child, input);
          run.any(
              "fastest",
              run.startStep("slow", String.class, () -> new LinkedBlockingQueue<String>().take()),
              run.startStep("fast", String.class, () -> "fast"));
          run.all("none");
          run.all(
              "both",
              run.start("a", child, input),
              run.startEffect("b", String.class, call -> "b"));
          run.any(
              "first",
              run.startSignal("reply", "reply", String.class),
              run.startSleep("limit", DAY));
          cleanup.dismiss();
          return run.effect("end", String.class, call -> input.substring(2));
        };
    try (Worker worker =
        Worker.builder(client)
            .handle(parent, handler)
            .handle(child, (run, input) -> input)
            .start()) {
      List<RunHandle<String>> runs =
          Stream.of("completes", "", "cancelled")
              .map(input -> parent.submit(client, input))
              .toList();
      runs.getFirst().signal("unused", "buffered");
      for (Duration time : List.of(Duration.ZERO, DAY)) {
        caxton.advance(time);
        runs.getLast().cancel();
        for (RunHandle<String> run : runs) {
          assertThat(export(run.id()).against(parent, handler))
              .isEqualTo(new ReplayReport(run.id(), List.of(), List.of()));
        }
      }
      assertThat(runs).allMatch(RunHandle::isDone);
    }
  }

  @Test
  void shouldReplayAnUntypedHandlerWhoseInputWasDropped() {
    TaskHandler handler =
        task -> {
          task.recorded().effect("call", call -> task.payload());
          task.recorded()
              .ask(
                  "ok",
                  NewQuestion.newBuilder()
                      .setText("?")
                      .setWithinMillis(1_000)
                      .setDefaultAnswer("yes")
                      .build());
          return task.payload();
        };
    try (Agent agent = Agent.builder(client).id("bytes").queues("bytes").handler(handler).start()) {
      String id = client.tasks().submit(RunTestBase.task("bytes", "x").build()).join().getTaskId();
      caxton.advance(DAY);

      export(id).input(new byte[] {'x'}).against(handler).assertCompatible();
      assertThat(summary(export(id).against(task -> ByteString.EMPTY)))
          .isEqualTo("REMOVED call; REMOVED ok; DIFFERENT_RESULT");
    }
  }

  @Test
  @Tag("long")
  void shouldStopAfterAHundredNewKeysInALongHistory() {
    Workflow<Void, Void> loop = Workflow.of("loop", Void.class, Void.class);
    Function<String, WorkflowHandler<Void, Void>> steps =
        name ->
            (run, input) -> {
              IntStream.range(0, 3_000).forEach(i -> run.scope(i).step(name, () -> {}));
              return null;
            };
    try (Worker worker = Worker.builder(client).handle(loop, steps.apply("old")).start()) {
      loop.submit(client, "long", null).result();
    }

    export("long").against(loop, steps.apply("old")).assertCompatible();
    ReplayReport report = export("long").against(loop, steps.apply("new"));
    assertThat(report.differences()).hasSize(100);
    assertThat(report.uncheckedKeys()).hasSize(2_900);
  }

  @Test
  void shouldExplainMistakes() {
    RunReplay replay = exports.get("completed");
    for (String text : List.of("", "{}", "refund-A7.json")) {
      assertThatThrownBy(() -> RunReplay.ofJson(text)).hasMessageContaining("caxton run export");
    }
    assertThatThrownBy(
            () -> replay.against(Workflow.of("refnud", String.class, String.class), refund("")))
        .hasMessageContaining("workflow 'refund'");
    assertThatThrownBy(
            () ->
                replay
                    .timeout(Duration.ofMillis(50))
                    .against(REFUND, (run, id) -> new LinkedBlockingQueue<String>().take()))
        .hasMessageContaining("did not end within 50 ms");
    assertThatThrownBy(replay.against(REFUND, refund("rename"))::assertCompatible)
        .hasMessageContaining(
            "RENAMED 'send': appears to replace 'pay', so this EFFECT would run again");
  }
}
