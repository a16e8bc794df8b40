package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs that continue after a failed attempt or a deployment. */
@Tag("slow")
class WorkflowResumptionTest extends WorkflowTestBase {
  record Before(String order, String note) {}

  record After(String order) {}

  @Test
  void shouldAcceptAStoredInputWithAFieldThatWasRemoved() throws Exception {
    Workflow<Before, String> before = Workflow.of("flow", Before.class, String.class);
    Worker old = serve(before, (run, input) -> run.signal("go", "go", String.class));
    RunHandle<String> handle = before.submit(client, new Before("A7", "urgent"));
    awaitSuspended(handle, "go");
    old.close();
    serve(
        Workflow.of("flow", After.class, String.class),
        (run, input) -> input.order() + run.signal("go", "go", String.class));
    handle.signal("go", "!");
    assertThat(handle.result(PATIENCE)).isEqualTo("A7!");
  }

  @Test
  void shouldRetryAStepThatWasRunningDuringAWait() throws Exception {
    CountDownLatch waiting = new CountDownLatch(1);
    RunHandle<String> handle =
        start(
            (run, input) -> {
              run.startStep(
                  "send",
                  String.class,
                  () -> {
                    waiting.await();
                    if (run.task().attempt() == 1) {
                      throw new AssertionError("the attempt is lost");
                    }
                    return note("sent");
                  });
              return run.signal("reply", "reply", String.class);
            });
    soon().until(() -> !handle.history().isEmpty());
    waiting.countDown();
    soon().until(() -> calls.contains("sent"));
    handle.signal("reply", "thanks");
    assertThat(handle.result(PATIENCE)).isEqualTo("thanks");
  }
}
