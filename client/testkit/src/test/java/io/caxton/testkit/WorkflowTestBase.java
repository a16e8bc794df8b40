package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Starts workers and runs for tests of the typed API. */
abstract class WorkflowTestBase extends RunTestBase {
  static final Duration PATIENCE = Duration.ofSeconds(30);
  static final Workflow<String, String> FLOW = Workflow.of("flow", String.class, String.class);
  static final Workflow<String, String> CHILD = Workflow.of("child", String.class, String.class);

  /** Replays after every wait, because a cache would hide faults. */
  final <I, O> Worker serve(Workflow<I, O> workflow, WorkflowHandler<I, O> handler) {
    return closing(Worker.builder(client).cachedRuns(0).handle(workflow, handler).start());
  }

  final RunHandle<String> start(WorkflowHandler<String, String> handler) {
    serve(FLOW, handler);
    return FLOW.submit(client, "input");
  }

  final String note(String call) {
    calls.add(call);
    return call;
  }

  final void awaitSuspended(RunHandle<?> handle, String condition) {
    soon()
        .until(
            () -> client.tasks().get(handle.id()).join(),
            task ->
                task.getState() == TaskState.TASK_STATE_PENDING
                    && task.getWaitsFor().contains(condition));
  }

  /** Answers after the run has left its worker, which causes a replay. */
  final void approve(RunHandle<String> handle) throws Exception {
    var question = handle.awaitQuestion("approve", PATIENCE);
    awaitSuspended(handle, "");
    question.answer("yes");
  }

  final void assertFailsOnce(RunHandle<?> handle, String... words) {
    assertThatThrownBy(() -> handle.result(PATIENCE))
        .isInstanceOf(RunFailed.class)
        .hasMessageContainingAll(words);
    assertThat(ended(handle.id()).getFailuresCount()).isOne();
  }

  static void replayOnce(DurableRun run) {
    if (run.task().attempt() == 1) {
      throw RetryAfter.failure(Duration.ZERO, "replay");
    }
  }

  final String output(RunHandle<?> handle) throws Exception {
    StringBuilder text = new StringBuilder();
    client
        .runs()
        .follow(
            ReadPartsRequest.newBuilder().setTaskId(handle.id()).build(),
            part ->
                text.replace(
                    (int) part.getOffsetBytes(), text.length(), part.getBody().toStringUtf8()))
        .get(30, TimeUnit.SECONDS);
    return text.toString();
  }
}
