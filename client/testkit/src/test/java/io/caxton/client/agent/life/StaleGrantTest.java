package io.caxton.client.agent.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StaleGrantTest {
  @Test
  void shouldIgnoreAGrantThatArrivesAfterTheRunHasResumedAgain() throws Exception {
    var flow = Workflow.of("flow", String.class, String.class);
    AtomicInteger passes = new AtomicInteger();
    AtomicInteger held = new AtomicInteger();
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          if (passes.incrementAndGet() > 1) {
            return run.signal("never", "never", String.class);
          }
          RunningTask task = (RunningTask) run.task();
          run.sleep("first", Duration.ofMillis(50));
          var stale = task.grant();
          run.sleep("second", Duration.ofMillis(50));
          RunningTasks tasks = task.agent.runs();
          tasks.forgetSettledBefore(task.agent.nanoTime());
          tasks.granted(List.of(stale));
          held.set(tasks.held());
          return input;
        };
    try (TestCluster cluster = TestCluster.start();
        Worker worker = Worker.builder(cluster.client()).handle(flow, handler).start()) {
      flow.submit(cluster.client(), "").result(Duration.ofSeconds(30));
    }
    assertThat(held).hasValue(1);
    assertThat(passes).hasValue(1);
  }
}
