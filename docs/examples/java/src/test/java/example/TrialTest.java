package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.testkit.CaxtonExtension;
import io.caxton.testkit.RunReplay;
import io.caxton.testkit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(CaxtonExtension.class)
class TrialTest {
  static final Workflow<String, String> TRIAL = Workflow.of("trial", String.class, String.class);

  static String trial(DurableRun run, String account) {
    run.effect("welcome", String.class, call -> "welcomed " + account);
    run.sleep("free-month", Duration.ofDays(30));
    return run.effect("bill", String.class, call -> "billed " + account);
  }

  @Test
  void billsAfterThirtyDays(TestCluster caxton) {
    try (Worker worker = Worker.builder(caxton.client()).handle(TRIAL, TrialTest::trial).start()) {
      RunHandle<String> run = TRIAL.submit(caxton.client(), "A7");

      caxton.advance(Duration.ofDays(29));
      assertFalse(run.isDone());

      caxton.advance(Duration.ofDays(1));
      assertTrue(run.isDone());
      assertEquals("billed A7", run.result());
    }
  }

  @Test
  void billsOnce(TestCluster caxton) {
    Set<String> bills = ConcurrentHashMap.newKeySet();
    WorkflowHandler<String, String> handler =
        (run, account) -> {
          String plan = run.signal("plan", "plan", String.class);
          run.effect("bill", Boolean.class, call -> bills.add(call.idempotencyKey()));
          return plan;
        };

    caxton
        .check(TRIAL, handler, "A7")
        .setup(bills::clear)
        .drive(run -> run.signal("plan", "yearly"))
        .verify(plan -> assertEquals(1, bills.size()));
  }

  static String withGift(DurableRun run, String account) {
    run.effect("welcome", String.class, call -> "welcomed " + account);
    if (run.version("gift-added", 1) >= 1) {
      run.effect("gift", String.class, call -> "sent a gift to " + account);
    }
    run.sleep("free-month", Duration.ofDays(30));
    return run.effect("bill", String.class, call -> "billed " + account);
  }

  static String renamed(DurableRun run, String account) {
    run.effect("greet", String.class, call -> "welcomed " + account);
    run.sleep("free-month", Duration.ofDays(30));
    return run.effect("bill", String.class, call -> "billed " + account);
  }

  @Test
  void replaysASleepingRun(TestCluster caxton, @TempDir Path histories) throws Exception {
    try (Worker worker = Worker.builder(caxton.client()).handle(TRIAL, TrialTest::trial).start()) {
      TRIAL.submit(caxton.client(), "trial-A7", "A7");
      caxton.advance(Duration.ZERO);
      Files.writeString(histories.resolve("trial-A7.json"), caxton.export("trial-A7"));
    }

    RunReplay replay = RunReplay.of(histories.resolve("trial-A7.json"));
    replay.against(TRIAL, TrialTest::withGift).assertCompatible();

    assertEquals(
        """
        The code differs from run trial-A7.
          RENAMED 'greet': appears to replace 'welcome', so this EFFECT would run again\
        """,
        replay.against(TRIAL, TrialTest::renamed).toString());
  }
}
