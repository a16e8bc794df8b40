package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Step;
import io.caxton.client.langchain4j.StepMemory;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.NewGroup;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RecordedEffect;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Results of the maximum size, without an object store. */
class LargeResultsTest extends RunTestBase {
  private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);

  @Test
  void shouldSendThemAsOutcomes() {
    closing(
        StatefulAgent.builder(client, StepMemory.CHATS)
            .id("asker")
            .onMessage(
                (none, message, run) -> {
                  called(String.valueOf(message.getBody().size()));
                  return new Step();
                })
            .start());
    agent("q", task -> LARGE);

    for (int i = 0; i < 5; i++) {
      submit(task("q", "").setOutcomeTo("asker"));
    }

    soon().untilAsserted(() -> assertThat(calls).hasSize(5).containsOnly("1048576"));
  }

  @Test
  @Tag("long")
  void shouldResumeAnAgentThatReachedItsPayloadLimit() {
    CountDownLatch finish = new CountDownLatch(1);
    closing(
        Agent.builder(client)
            .id("q")
            .queues("q")
            .concurrency(200)
            .handler(
                task -> {
                  called("started");
                  finish.await();
                  return ByteString.EMPTY;
                })
            .start());
    List<String> ids =
        Stream.generate(() -> submit(task("q", "").setPayload(LARGE))).limit(130).toList();
    soon().untilAsserted(() -> assertThat(calls).hasSize(128));

    finish.countDown();

    ids.forEach(this::result);
  }

  @Test
  void shouldRecordReplayAndRetainThem() {
    client.queues().put(Queue.newBuilder().setName("q").setKeepPayload(true).build()).join();
    agent("child", task -> LARGE);
    agent(
        "q",
        task -> {
          for (int i = 0; i < 5; i++) {
            assertThat(
                    task.recorded()
                        .effect(
                            "e" + i,
                            one -> {
                              called("e");
                              return LARGE;
                            })
                        .size())
                .isEqualTo(LARGE.size());
          }
          NewGroup group =
              NewGroup.newBuilder()
                  .addAllTasks(Collections.nCopies(5, task("child", "").build()))
                  .build();
          return task.recorded().delegate("children", group).get(4).getResult();
        });

    String id = submit(task("q", "").setPayload(LARGE));

    assertThat(result(id).length()).isEqualTo(LARGE.size());
    assertThat(calls).hasSize(5);
    assertThat(
            client
                .tasks()
                .get(id, ReadOptions.getDefaultInstance())
                .join()
                .getTask()
                .getPayload()
                .size())
        .isEqualTo(LARGE.size());
    ListEffectsRequest.Builder list = ListEffectsRequest.newBuilder().setTaskId(id);
    list.getPageBuilder().setToken(client.runs().effects(list.build()).join().getNextPageToken());
    for (int repeat = 0; repeat < 2; repeat++) {
      assertThat(client.runs().effects(list.build()).join().getEffectsList())
          .extracting(RecordedEffect::getKey)
          .containsExactly("e1");
    }
  }
}
