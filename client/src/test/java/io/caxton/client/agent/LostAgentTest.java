package io.caxton.client.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What becomes of an agent whose epoch is over though nobody closed it. */
class LostAgentTest extends TextAgentTestBase {
  private static final Duration LEASE = Duration.ofSeconds(2);

  private AgentBuilder worker(TaskHandler handler) {
    return Agent.builder(client)
        .id("worker")
        .lease(LEASE)
        .closeGrace(Duration.ofSeconds(2))
        .onStopped(stops::add)
        .handler(handler);
  }

  private void submit(String id) {
    client.tasks().submit(NewTask.newBuilder().setId(id).build()).join();
  }

  private void awaitCompleted(String id) {
    await()
        .untilAsserted(
            () ->
                assertThat(cluster.state().task(id).orElseThrow().getState())
                    .isEqualTo(TaskState.TASK_STATE_COMPLETED));
  }

  @Test
  void shouldBeginANewEpochByItself() {
    try (Agent agent = worker(task -> ByteString.EMPTY).start()) {
      cluster.state().lose("worker");
      await().until(() -> agent.epoch() == 2);

      submit("a");
      awaitCompleted("a");
      assertThat(agent.stopped()).isNotDone();
    }
    assertThat(stops).extracting(StopReason::kind).containsExactly(StopReason.Kind.CLOSED);
  }

  /** A program may end as soon as it has closed its agent. */
  @Test
  void shouldHaveToldASlowListenerWhenItIsClosed() {
    Agent[] self = new Agent[1];
    self[0] =
        worker(task -> ByteString.EMPTY)
            .onStopped(
                reason -> {
                  self[0].close();
                  await().pollDelay(Duration.ofMillis(200)).until(() -> stops.add(reason));
                })
            .start();

    self[0].close();

    assertThat(stops).extracting(StopReason::kind).containsExactly(StopReason.Kind.CLOSED);
  }

  @Test
  void shouldRecoverAnAgentWithAState() {
    try (StatefulAgent<String> agent = agent().lease(LEASE).onMessage(appending()).start()) {
      send("a");
      awaitState(agent, "a");

      cluster.state().lose("writer");
      await().until(() -> agent.epoch().epoch() == 2);
      send("b");

      awaitState(agent, "ab");
      agent.step(text -> new Step().event("!"));
      awaitEvents("a", "b", "!");
    }
  }

  @Test
  void shouldLeaveTheIdToANewerInstance() {
    Agent agent = worker(task -> ByteString.EMPTY).start();
    cluster.state().takeOver("worker");

    assertThat(agent.awaitStopped().kind()).isEqualTo(StopReason.Kind.STALE_EPOCH);
    assertThat(agent.awaitStopped().message()).contains("its own agent id");
    assertThat(agent.epoch()).isEqualTo(1);
    agent.close();
  }

  @Test
  void shouldEndIfItMustNotComeBackByItself() {
    Agent agent = worker(task -> ByteString.EMPTY).comesBack(false).start();
    cluster.state().lose("worker");

    assertThatThrownBy(agent::awaitStopped)
        .hasMessageContaining("agent worker has stopped, AGENT_LOST");
    agent.close();
  }

  @Test
  void shouldEndWithItsClient() {
    Agent idle = worker(task -> ByteString.EMPTY).start();
    Agent lost = worker(task -> ByteString.EMPTY).id("lost").start();
    cluster.state().lose("lost");

    client.close();

    await().until(() -> idle.stopped().isDone() && lost.stopped().isDone());
    assertThat(idle.awaitStopped().message()).isEqualTo("its client was closed");
    assertThat(lost.awaitStopped().kind()).isEqualTo(StopReason.Kind.CLOSED);
    idle.close();
    lost.close();
  }

  /** A handler that does not heed its interrupt takes up its place in the next epoch, too. */
  @Test
  void shouldNeverRunMoreHandlersThanItMay() {
    CountDownLatch end = new CountDownLatch(1);
    AtomicInteger atOnce = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    TaskHandler deaf =
        task -> {
          most.accumulateAndGet(atOnce.incrementAndGet(), Math::max);
          while (end.getCount() > 0) {
            Thread.interrupted();
            Thread.onSpinWait();
          }
          atOnce.decrementAndGet();
          return ByteString.EMPTY;
        };
    try (Agent agent = worker(deaf).start()) {
      submit("a");
      await().until(() -> agent.stats().running() == 1);
      cluster.state().lose("worker");
      await().until(() -> agent.epoch() == 2);
      submit("b");
      await().pollDelay(Duration.ofMillis(100)).until(() -> atOnce.get() == 1);

      end.countDown();

      awaitCompleted("b");
      assertThat(most).hasValue(1);
    }
  }

  @Test
  void shouldFinishTheTaskWhoseHandlerClosesTheAgent() {
    Agent[] self = new Agent[1];
    self[0] =
        worker(
                task -> {
                  self[0].close();
                  return ByteString.EMPTY;
                })
            .start();

    submit("last");

    awaitCompleted("last");
    assertThat(self[0].awaitStopped().kind()).isEqualTo(StopReason.Kind.CLOSED);
  }
}
