package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.agent.RetryAfter;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RunReplay judges threads that take their permits in another order as a worker does. */
class RunReplayOrderTest extends WorkflowTestBase {
  /** Reads three items with two permits. Item 0 ends after item 1, and before item 2. */
  private WorkflowHandler<String, String> reads(int second, int third) {
    return (run, input) -> {
      Semaphore permit = new Semaphore(0);
      Semaphore thirdBegan = new Semaphore(0);
      Semaphore firstEnded = new Semaphore(0);
      var first =
          run.startStep(
              "read-0",
              String.class,
              () -> {
                thirdBegan.acquire();
                return note("read");
              });
      try (var pool = Executors.newFixedThreadPool(2)) {
        var holder =
            pool.submit(
                () -> {
                  try {
                    return run.step("read-" + second, String.class, () -> note("read"));
                  } finally {
                    permit.release();
                  }
                });
        var waiter =
            pool.submit(
                () -> {
                  permit.acquire();
                  return run.step(
                      "read-" + third,
                      String.class,
                      () -> {
                        thirdBegan.release();
                        firstEnded.acquire();
                        return note("read");
                      });
                });
        first.get();
        firstEnded.release();
        return holder.get() + waiter.get();
      }
    };
  }

  private WorkflowHandler<String, String> pays(List<String> payees) {
    return (run, input) -> {
      try (var pool = Executors.newSingleThreadExecutor()) {
        for (int i = 0; i < payees.size(); i++) {
          String key = "pay-" + i;
          String payee = payees.get(i);
          pool.submit(() -> run.effect(key, String.class, call -> note(payee))).get();
        }
      }
      return "";
    };
  }

  private RunReplay recorded(WorkflowHandler<String, String> handler) {
    RunHandle<String> handle = start(handler);
    result(handle.id());
    calls.clear();
    return RunReplay.ofJson(caxton.export(handle.id())).input(bytes("\"input\"").toByteArray());
  }

  @Test
  @Tag("long")
  void shouldAcceptStepsThatTakeTheirPermitsInAnotherOrder() {
    recorded(reads(1, 2))
        .against(FLOW, (run, input) -> reads(2, 1).handle(run, note("pass")))
        .assertCompatible();
    assertThat(calls).containsExactly("pass", "pass", "pass", "pass");
  }

  @Test
  @Tag("long")
  void shouldRejectSwappedPaymentsAfterTheLastReplay() {
    ReplayReport report =
        recorded(pays(List.of("ann", "bob"))).against(FLOW, pays(List.of("bob", "ann")));
    assertThat(report.toString())
        .contains("FinalFailure: effect 'pay-1' got the values that were recorded for 'pay-0'");
    assertThat(calls).isEmpty();
  }

  @Test
  void shouldNotRepeatAHandlerThatReleasesItsOwnTask() {
    ReplayReport report =
        recorded((run, input) -> "")
            .against(
                FLOW,
                (run, input) -> {
                  throw RetryAfter.release(Duration.ZERO, note("the shop is closed"));
                });
    assertThat(report.toString())
        .contains("FAILED: the attempt ended with a request to retry: the shop is closed");
    assertThat(calls).hasSize(1);
  }
}
