package io.caxton.client.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GrantCreditTest extends AgentTestBase {
  private final AtomicInteger watchdogTicks = new AtomicInteger();

  /** The agent reads its clock between receiving a grant and counting it as held. */
  private long clockThatDelaysGrants() {
    List<String> callers =
        StackWalker.getInstance()
            .walk(frames -> frames.map(StackWalker.StackFrame::getMethodName).toList());
    if (callers.contains("granted")) {
      awaitTicks();
    } else if (callers.contains("tick")) {
      watchdogTicks.incrementAndGet();
    }
    return clock.get();
  }

  private void awaitTicks() {
    int before = watchdogTicks.get();
    await().until(() -> watchdogTicks.get() > before + 1);
  }

  @Test
  void shouldNotAskForAnotherTaskWhileAGrantIsArriving() {
    submit("first", "second");
    CompletableFuture<ByteString> result = new CompletableFuture<>();
    CompletableFuture<Void> started = new CompletableFuture<>();
    TaskHandler handler =
        task -> {
          started.complete(null);
          return result.get();
        };

    try (Agent worker = agent(handler).concurrency(1).clock(this::clockThatDelaysGrants).start()) {
      await().until(started::isDone);
      assertThat(cluster.state().task("second").orElseThrow().getState())
          .isEqualTo(TaskState.TASK_STATE_PENDING);

      result.complete(DONE);
      awaitState("second", TaskState.TASK_STATE_COMPLETED);
    }
  }
}
