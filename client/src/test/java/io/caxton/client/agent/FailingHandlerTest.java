package io.caxton.client.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.state.MessageHandler;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What fails again and again ends, and is said. */
class FailingHandlerTest extends TextAgentTestBase {
  private static final Logger LOG = Logger.getLogger("io.caxton.client.agent");

  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final Handler log =
      new Handler() {
        @Override
        public void publish(LogRecord record) {
          logged.add(record.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    LOG.addHandler(log);
  }

  @AfterEach
  void listenNoMore() {
    LOG.removeHandler(log);
  }

  private static MessageHandler<String> failingAt(String text) {
    return (state, message) -> {
      if (message.getBody().toStringUtf8().equals(text)) {
        throw new IllegalStateException("cannot read this");
      }
      return new Step().event(message.getBody());
    };
  }

  @Test
  void shouldPutAMessageAsideAndGoOnBehindIt() {
    try (StatefulAgent<String> agent =
        agent().messageTries(3).onMessage(failingAt("bad")).start()) {
      send("a", "bad", "b");

      awaitState(agent, "ab");
      assertThat(cluster.state().dead())
          .containsExactlyEntriesOf(
              java.util.Map.of(2L, "java.lang.IllegalStateException: cannot read this"));
      await().until(() -> logged.stream().anyMatch(line -> line.contains("was dead-lettered")));
    }
  }

  /** It is retried for ever there, as the cluster has no place for it. */
  @Test
  void shouldGiveAMessageBackToAnOlderClusterWithoutACount() {
    cluster.state().countNoFailures();
    AtomicInteger tries = new AtomicInteger();
    try (StatefulAgent<String> agent =
        agent()
            .messageTries(2)
            .onMessage(
                (text, message) -> {
                  if (tries.incrementAndGet() < 4) {
                    throw new IllegalStateException("not yet");
                  }
                  return new Step().event(message.getBody());
                })
            .start()) {
      send("a");

      awaitState(agent, "a");
      assertThat(cluster.state().dead()).isEmpty();
    }
  }

  @Test
  void shouldPutAMessageAsideAtOnceWhoseStepIsTooLarge() {
    AtomicInteger tries = new AtomicInteger();
    try (StatefulAgent<String> agent =
        agent()
            .onMessage(
                (text, message) -> {
                  tries.incrementAndGet();
                  return new Step().event(ByteString.copyFrom(new byte[5 << 20]));
                })
            .start()) {
      send("a");

      await().until(() -> cluster.state().dead().containsKey(1L));
      assertThat(cluster.state().dead().get(1L)).contains("bytes, but the limit is 2097152");
      assertThat(tries).hasValue(1);
    }
  }

  @Test
  void shouldEndATaskAtOnceWhoseResultIsTooLarge() {
    AtomicInteger tries = new AtomicInteger();
    try (StatefulAgent<String> agent =
        agent()
            .onTask(
                (text, task) -> {
                  tries.incrementAndGet();
                  return new Step().result("x".repeat(70_000));
                })
            .start()) {
      client.tasks().submit(NewTask.newBuilder().setId("fat").build()).join();

      await()
          .untilAsserted(
              () ->
                  assertThat(cluster.state().task("fat").orElseThrow().getState())
                      .isEqualTo(TaskState.TASK_STATE_DEAD));
      assertThat(tries).hasValue(1);
    }
  }

  @Test
  void shouldTakeNoStepForAnEmptyOne() {
    try (StatefulAgent<String> agent = agent().onMessage((text, message) -> null).start()) {
      send("a");

      await().untilAsserted(() -> assertThat(cluster.state().acked()).containsExactly(1L));
      assertThat(text(agent)).isEmpty();
    }
  }

  /** There is nothing to commit, and the cluster would refuse it. */
  @Test
  void shouldCommitNoEmptyStepOfItsOwn() {
    try (StatefulAgent<String> agent = agent().onMessage(appending()).start()) {
      int executions = cluster.state().executions();
      agent.step(text -> new Step());
      assertThat(cluster.state().executions()).isEqualTo(executions);
    }
  }

  @Test
  void shouldSayThatCheckpointsFailAndWhatToDo() {
    StateType<Integer> large =
        StateType.of(
            "large-1",
            () -> 0,
            (count, event) -> count + 1,
            count -> ByteString.copyFrom(new byte[(64 << 20) + 1]),
            bytes -> 0);
    try (StatefulAgent<Integer> agent =
        StatefulAgent.builder(client, large)
            .id("large")
            .checkpointOnClose(false)
            .onMessage((count, message) -> new Step())
            .start()) {
      agent.step(count -> new Step().event("x"));

      assertThat(agent.checkpoint()).failsWithin(Duration.ofSeconds(20));
      assertThat(logged)
          .anyMatch(
              line ->
                  line.contains("could not save a checkpoint")
                      && line.contains("67108865 bytes, but the limit is 67108864")
                      && line.contains("StateStore"));
    }
  }
}
