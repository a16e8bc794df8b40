package io.caxton.jepsen.attempt;

import static io.caxton.v1.TaskState.TASK_STATE_CANCELLED;
import static io.caxton.v1.TaskState.TASK_STATE_COMPLETED;
import static io.caxton.v1.TaskState.TASK_STATE_DEAD;
import static io.caxton.v1.TaskState.TASK_STATE_PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.AgentOptions;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Every way in which an attempt ends, with every kind of task handler. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the test needs Linux for setsid and GNU env")
@Tag("agents")
@Tag("slow")
class AttemptEndingsTest extends AttemptTestBase {
  private enum Kind {
    JAVA,
    STATEFUL,
    NESTED_EFFECT,
    WRAPS_INTERRUPT,
    IGNORES_INTERRUPT,
    PROGRAM
  }

  private static final Set<Kind> ALL = EnumSet.allOf(Kind.class);
  private static final Set<Kind> IN_JAVA = EnumSet.complementOf(EnumSet.of(Kind.PROGRAM));
  private static final Map<String, String> SCRIPTS =
      Map.of(
          "return",
          "printf ok",
          "throw",
          "echo broken >&2; exit 1",
          "large",
          "head -c 1048577 /dev/zero",
          "hang",
          "sleep 100",
          "swallow",
          "trap 'exit 0' TERM; sleep 100");

  private final Map<String, Integer> starts = new ConcurrentHashMap<>();
  private final AtomicInteger hanging = new AtomicInteger();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private WorkerProcess program;

  @BeforeAll
  void startAgents() throws IOException {
    program = (WorkerProcess) agents("shared").getLast();
  }

  @AfterAll
  void endHandlers() {
    finished.complete(null);
  }

  private List<AutoCloseable> agents(String group) throws IOException {
    List<AutoCloseable> agents = new ArrayList<>();
    for (Kind kind : IN_JAVA) {
      agents.add(
          closing(
              kind == Kind.STATEFUL
                  ? named(StatefulAgent.builder(client, COUNT), group + kind)
                      .onTask((count, task) -> new Step().event("one").result(handle(kind, task)))
                      .start()
                  : named(Agent.builder(client), group + kind)
                      .concurrency(20)
                      .handler(task -> handle(kind, task))
                      .start()));
    }
    agents.add(
        worker(group + Kind.PROGRAM, Map.of(), "--id", group + Kind.PROGRAM, "--drain-time=0"));
    return agents;
  }

  private static <B extends AgentOptions<B>> B named(B builder, String name) {
    return builder.id(name).queues(name).closeGrace(Duration.ZERO);
  }

  private ByteString handle(Kind kind, TaskContext task) throws Exception {
    starts.merge(task.taskId(), 1, Integer::sum);
    if (kind != Kind.NESTED_EFFECT) {
      return act(kind, task);
    }
    EffectPolicy once = EffectPolicy.REPEAT.tries(1, Duration.ZERO);
    Run run = task.recorded();
    return run.effect("outer", once, outer -> run.effect("inner", once, inner -> act(kind, task)));
  }

  private ByteString act(Kind kind, TaskContext task) throws Exception {
    switch (task.payload().toStringUtf8()) {
      case "throw" -> throw new IOException("broken");
      case "final" -> throw new FinalFailure("broken");
      case "ask" ->
          task.recorded().ask("approval", NewQuestion.newBuilder().setText("Continue?").build());
      case "hang" -> hang(kind);
      case "swallow" -> {
        while (!task.cancelled()) {
          LockSupport.park();
        }
      }
      case "large" -> {
        return ByteString.copyFrom(new byte[(1 << 20) + 1]);
      }
      default -> {}
    }
    return ByteString.copyFromUtf8("ok");
  }

  private void hang(Kind kind) throws Exception {
    if (kind == Kind.IGNORES_INTERRUPT) {
      finished.join();
      return;
    }
    hanging.incrementAndGet();
    try {
      finished.get();
    } catch (InterruptedException e) {
      throw kind == Kind.WRAPS_INTERRUPT ? new FinalFailure("gave up", e) : e;
    } finally {
      hanging.decrementAndGet();
    }
  }

  private void submitAll(
      Set<Kind> kinds, String name, String action, UnaryOperator<NewTask.Builder> change) {
    for (Kind kind : kinds) {
      String payload =
          kind == Kind.PROGRAM ? "echo $$ >> $CAXTON_TASK_ID; " + SCRIPTS.get(action) : action;
      submit(change.apply(task("shared" + kind, name + kind, payload, 2)));
    }
  }

  /** Starts a task that hangs, with one attempt, on each agent of the group. */
  private void hangAll(String group, String name) {
    submitAll(
        ALL,
        name,
        "hang",
        task ->
            task.setQueue(task.getQueue().replace("shared", group))
                .setRetry(RetryPolicy.newBuilder().setAttemptsMax(1)));
    ALL.forEach(kind -> soon().until(() -> starts(name + kind) == 1));
  }

  private int starts(String id) throws IOException {
    return starts.getOrDefault(id, lines(id).size());
  }

  private void expectAll(
      Set<Kind> kinds, String name, TaskState state, int started, int charged, String... causes)
      throws IOException {
    for (Kind kind : kinds) {
      expect(name + kind, state, charged, causes);
      assertThat(starts(name + kind)).as("starts of %s", name + kind).isEqualTo(started);
    }
    soon().until(() -> hanging.get() == 0);
    for (String pid : lines(name + Kind.PROGRAM)) {
      soon().until(() -> ProcessHandle.of(Long.parseLong(pid)).isEmpty());
    }
  }

  @Test
  void shouldCompleteWithAResult() throws IOException {
    submitAll(ALL, "result", "return", task -> task);
    expectAll(ALL, "result", TASK_STATE_COMPLETED, 1, 0);
    program.awaitLog("resultPROGRAM done");
  }

  @Test
  void shouldChargeEachException() throws IOException {
    submitAll(ALL, "throw", "throw", task -> task);
    // An effect has its own retry policy, and its failure is final.
    EnumSet<Kind> effect = EnumSet.of(Kind.NESTED_EFFECT);
    expectAll(effect, "throw", TASK_STATE_DEAD, 1, 1, "failed");
    expectAll(EnumSet.complementOf(effect), "throw", TASK_STATE_DEAD, 2, 2, "failed", "failed");
    ALL.forEach(
        kind -> assertThat(get("throw" + kind).getFailures(0).getMessage()).contains("broken"));
  }

  @Test
  void shouldNotRetryAFinalFailure() throws IOException {
    submitAll(IN_JAVA, "final", "final", task -> task);
    expectAll(IN_JAVA, "final", TASK_STATE_DEAD, 1, 1, "failed");
  }

  @Test
  void shouldFailAndLogAResultThatIsTooLarge() throws IOException {
    submitAll(ALL, "large", "large", task -> task);
    expectAll(ALL, "large", TASK_STATE_DEAD, 1, 1, "failed");
    program.awaitLog("largePROGRAM failed");
    assertThat(program.log()).contains("1048577").doesNotContain("largePROGRAM done");
  }

  @Test
  @Tag("long")
  void shouldChargeEachAttemptTimeout() throws IOException {
    submitAll(ALL, "slow", "hang", task -> task.setAttemptTimeoutMillis(3_000));
    expectAll(ALL, "slow", TASK_STATE_DEAD, 2, 2, "attempt_timeout", "attempt_timeout");
    program.awaitLog("slowPROGRAM timed out, attempt_timeout (the task is DEAD)");
  }

  @Test
  @Tag("long")
  void shouldNotAcceptAResultThatTheTimeoutCutShort() throws IOException {
    submitAll(
        ALL,
        "partial",
        "swallow",
        task ->
            task.setAttemptTimeoutMillis(3_000)
                .setRetry(RetryPolicy.newBuilder().setAttemptsMax(1)));
    expectAll(ALL, "partial", TASK_STATE_DEAD, 1, 1, "attempt_timeout");
  }

  @Test
  @Tag("long")
  void shouldEndAtTheTotalTimeout() throws IOException {
    submitAll(ALL, "total", "hang", task -> task.setTotalTimeoutMillis(3_000));
    expectAll(ALL, "total", TASK_STATE_DEAD, 1, 1, "total_timeout");
  }

  @Test
  @Tag("long")
  void shouldNotStartAfterTheStartTimeoutOrTheDeadline() throws IOException {
    submitAll(
        ALL, "start", "return", task -> task.setCapability("missing").setStartTimeoutMillis(100));
    submitAll(
        ALL,
        "deadline",
        "return",
        task ->
            task.setCapability("missing").setDeadlineWallMillis(node.now().toEpochMilli() + 1_000));
    expectAll(ALL, "start", TASK_STATE_DEAD, 0, 0, "start_timeout");
    expectAll(ALL, "deadline", TASK_STATE_DEAD, 0, 0, "deadline");
  }

  @Test
  void shouldStopACancelledTask() throws IOException {
    hangAll("shared", "cancel");
    ALL.forEach(kind -> client.tasks().cancel("cancel" + kind).join());
    expectAll(ALL, "cancel", TASK_STATE_CANCELLED, 1, 0);
    program.awaitLog("cancelPROGRAM cancelled");
  }

  @Test
  void shouldNotChargeAShutdown() throws Exception {
    List<AutoCloseable> agents = agents("closing");
    hangAll("closing", "shutdown");
    for (AutoCloseable agent : agents) {
      agent.close();
    }
    expectAll(ALL, "shutdown", TASK_STATE_PENDING, 1, 0);
  }

  @Test
  void shouldChargeALostLease() throws IOException {
    agents("silent");
    hangAll("silent", "lost");
    ALL.forEach(kind -> node.silence("silent" + kind));
    soon()
        .until(
            () -> {
              node.advance(Duration.ofSeconds(11), Duration.ZERO);
              return ALL.stream()
                  .allMatch(kind -> get("lost" + kind).getState() == TASK_STATE_DEAD);
            });
    expectAll(ALL, "lost", TASK_STATE_DEAD, 1, 1, "agent_lost");
  }

  @Test
  void shouldNotChargeASuspension() throws IOException {
    submitAll(IN_JAVA, "ask", "ask", task -> task);
    IN_JAVA.forEach(kind -> soon().until(() -> !get("ask" + kind).getWaitsFor().isEmpty()));
    expectAll(IN_JAVA, "ask", TASK_STATE_PENDING, 1, 0);
    answerQuestions(IN_JAVA.size());
    expectAll(IN_JAVA, "ask", TASK_STATE_COMPLETED, 2, 0);
  }
}
