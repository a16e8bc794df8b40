package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.GrantedTasks;
import io.caxton.client.agent.Agent;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.v1.Grant;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RegisterAgentRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairWorkersTest extends RunTestBase {
  @Test
  void shouldTakeTurnsAmongQueuesWithOneHandler() {
    List<String> served = new CopyOnWriteArrayList<>();
    Stream.of("big", "big", "big", "small", "small").forEach(queue -> submit(task(queue, "")));
    closing(
        Agent.builder(client)
            .id("worker")
            .queues("big", "small")
            .takeTurns(true)
            .handler(
                task -> {
                  served.add(task.queue());
                  return ByteString.EMPTY;
                })
            .start());
    soon().until(() -> served.size() == 5);
    assertThat(served).containsExactly("big", "small", "big", "small", "big");
  }

  @Test
  void shouldWakeAWaitingClaimAndAStreamWhenTheKeyHasASlot() {
    limit("work");
    List<String> ids =
        Stream.generate(() -> submit(task("work", "").setFairnessKey("acme"))).limit(3).toList();
    GrantedTasks tasks =
        client
            .tasks()
            .of(
                AgentEpoch.of(
                    client
                        .agents()
                        .register(
                            RegisterAgentRequest.newBuilder()
                                .setAgentId("claimer")
                                .setLeaseMillis(600_000)
                                .build())
                        .join()));
    Grant first = tasks.claim(3, Duration.ZERO, "work").join().getGrants(0);
    var waiting = tasks.claim(3, Duration.ofMinutes(1), "work");
    awaitWaitingClaim(ids.getLast());
    tasks.complete(first, ByteString.EMPTY).join();
    soon().until(waiting::isDone);
    assertThat(waiting.join().getGrantsList()).map(Grant::getTaskId).containsExactly(ids.get(1));

    List<String> served = new CopyOnWriteArrayList<>();
    agent(
        "work",
        task -> {
          served.add(task.fairnessKey());
          return ByteString.EMPTY;
        });
    awaitWaitingClaim(ids.getLast());
    client.tasks().cancel(ids.get(1)).join();
    soon().until(() -> served.equals(List.of("acme")));
  }

  @Test
  void shouldFreeTheSlotOfASuspendedParentAndKeepTheLimit() {
    limit("nested");
    Workflow<Integer, String> nested = Workflow.of("nested", Integer.class, String.class);
    closing(
        Worker.builder(client)
            .handle(
                nested,
                (run, depth) ->
                    depth == 0 ? run.task().fairnessKey() : run.call("child", nested, depth - 1))
            .start());
    assertThat(nested.fairnessKey("acme").submit(client, 2).result()).isEqualTo("acme");
    caxton.advance(Duration.ofHours(2));
    assertThat(
            client
                .queues()
                .get("nested", ReadOptions.getDefaultInstance())
                .join()
                .getQueue()
                .getRunningMaxPerKey())
        .isEqualTo(1);
  }

  private void limit(String queue) {
    client.queues().put(Queue.newBuilder().setName(queue).setRunningMaxPerKey(1).build()).join();
  }

  private void awaitWaitingClaim(String taskId) {
    soon()
        .until(
            () ->
                client
                        .tasks()
                        .explain(taskId, ReadOptions.getDefaultInstance())
                        .join()
                        .getWaitingClaims()
                    == 1);
  }
}
