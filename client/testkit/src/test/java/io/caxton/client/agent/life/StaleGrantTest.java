package io.caxton.client.agent.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.testkit.TestCluster;
import io.caxton.v1.ClaimTasksRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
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

  @Test
  void shouldKeepAGrantWhoseHandlerHasLeftTheCacheBeforeTheChangeIsReported() throws Exception {
    var flow = Workflow.of("flow", String.class, String.class);
    AtomicInteger passes = new AtomicInteger();
    WorkflowHandler<String, String> handler =
        (run, input) -> {
          passes.incrementAndGet();
          RunningTask task = (RunningTask) run.task();
          for (int i = 0; i < 3; i++) {
            GrantKey suspended = task.key();
            run.sleep("nap-" + i, Duration.ofMillis(50));
            if (!task.key().equals(suspended)) {
              new RunCache(task.agent).changed(suspended.held());
            }
          }
          return input;
        };
    try (TestCluster cluster = TestCluster.start();
        Worker worker = Worker.builder(cluster.client()).handle(flow, handler).start()) {
      flow.submit(cluster.client(), "").result(Duration.ofSeconds(30));
    }
    assertThat(passes).hasValue(1);
  }

  @Test
  void shouldIgnoreTheStreamsCopyOfAGrantThatARenewalDelivered() throws Exception {
    var flow = Workflow.of("flow", String.class, String.class);
    List<RunningTask> passes = new CopyOnWriteArrayList<>();
    WorkflowHandler<String, String> handler =
        (run, input) -> "" + passes.add((RunningTask) run.task());
    try (TestCluster cluster = TestCluster.start();
        Worker worker = Worker.builder(cluster.client()).handle(flow, handler).start()) {
      flow.submit(cluster.client(), "").result(Duration.ofSeconds(30));
      AgentLife agent = passes.getFirst().agent;
      Workflow.of("other", String.class, String.class).submit(cluster.client(), "").id();
      var grants =
          agent
              .granted()
              .claim(ClaimTasksRequest.newBuilder().addQueues("other").setMaxTasks(1).build())
              .join()
              .getGrantsList();
      agent.runs().redelivered(grants);
      await().until(() -> passes.size() == 2 && agent.runs().held() == 0);
      agent.runs().forgetSettledBefore(agent.nanoTime());
      agent.runs().granted(grants);
      await().until(() -> agent.runs().held() == 0);
    }
    assertThat(passes).hasSize(2);
  }
}
