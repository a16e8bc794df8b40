package io.caxton.jepsen.attempt;

import static io.caxton.v1.TaskState.TASK_STATE_DEAD;
import static io.caxton.v1.TaskState.TASK_STATE_PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of task handler can name the delay before the next attempt. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the test needs Linux for setsid and GNU env")
@Tag("agents")
@Tag("slow")
class RetryDelayTest extends AttemptTestBase {
  private static final Duration DELAY = Duration.ofMinutes(30);

  @BeforeAll
  void startAgents() throws IOException {
    agent("java", RetryDelayTest::busy);
    agent("wrapped", task -> CompletableFuture.supplyAsync(() -> busy(task)).join());
    agent(
        "effect",
        task ->
            task.recorded()
                .effect("outer", outer -> task.recorded().effect("inner", inner -> busy(task))));
    closing(
        StatefulAgent.builder(client, COUNT)
            .id("stateful")
            .queues("stateful")
            .onTask((count, task) -> new Step().result(busy(task)))
            .start());
    worker("program", Map.of());
  }

  private void agent(String name, TaskHandler handler) {
    closing(Agent.builder(client).id(name).queues(name).handler(handler).start());
  }

  private static ByteString busy(TaskContext task) {
    throw task.taskId().startsWith("retry")
        ? RetryAfter.failure(DELAY, "busy")
        : RetryAfter.release(DELAY, "busy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "wrapped", "effect", "stateful", "program"})
  void shouldDelayTheNextAttempt(String queue) {
    for (String how : List.of("retry", "release")) {
      submit(
          task(
              queue,
              how + queue,
              "{ echo caxton-" + how + "-after: 30m; seq 2000; echo busy; } >&2; exit 75",
              2));
      Task task = soon().until(() -> get(how + queue), now -> now.getNotBeforeTick() > 0);
      assertThat(Duration.ofMillis(task.getNotBeforeTick() - task.getGrantedTick()))
          .isBetween(DELAY, DELAY.plusMinutes(1));
    }
    expect("release" + queue, TASK_STATE_PENDING, 0);
    assertThat(expect("retry" + queue, TASK_STATE_PENDING, 1, "failed").getFailures(0).getMessage())
        .endsWith("busy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"30", "-1s", "400d"})
  void shouldFailAndExplainAnInvalidDelay(String delay) {
    submit(task("program", delay, "printf 'caxton-release-after: " + delay + "' >&2; exit 1", 1));
    assertThat(expect(delay, TASK_STATE_DEAD, 1, "failed").getFailures(0).getMessage())
        .contains("delay was not used");
  }
}
