package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonException;
import io.caxton.client.GrantListener;
import io.caxton.client.agent.Agent;
import io.caxton.client.run.Groups;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.StreamGrantsResponse;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PromptCancellationTest extends RunTestBase {
  private final AtomicInteger running = new AtomicInteger();

  /** With these leases, no renewal can report the cancellation during a test. */
  private void startBlockingAgent() {
    closing(
        Agent.builder(client)
            .id("blocked")
            .queues("work")
            .concurrency(300)
            .lease(Duration.ofMinutes(10))
            .taskLease(Duration.ofMinutes(10))
            .handler(
                task -> {
                  running.incrementAndGet();
                  try {
                    new CountDownLatch(1).await();
                    return ByteString.EMPTY;
                  } finally {
                    running.decrementAndGet();
                  }
                })
            .start());
  }

  private void awaitRunning(int handlers) {
    soon().until(running::get, count -> count == handlers);
  }

  @Test
  void shouldInterruptHandlersOfAnAgentWithoutCredit() {
    startBlockingAgent();
    List<String> ids =
        IntStream.range(0, 300)
            .mapToObj(i -> client.tasks().submit(task("work", "").build()))
            .toList()
            .stream()
            .map(submitted -> submitted.join().getTaskId())
            .toList();
    awaitRunning(300);

    client.tasks().cancel(ids.getFirst()).join();
    awaitRunning(299);
    client
        .tasks()
        .changeAll(
            ChangeTasksRequest.newBuilder()
                .setFilter(TaskFilter.newBuilder().setQueue("work"))
                .setChange(TaskChange.TASK_CHANGE_CANCEL)
                .build(),
            progress -> {})
        .join();
    awaitRunning(0);
  }

  @Test
  void shouldInterruptTheChildOfACancelledParent() {
    startBlockingAgent();
    agent(
        "parent",
        task -> {
          task.recorded().delegate("children", Groups.all(List.of(task("work", "").build())));
          return ByteString.EMPTY;
        });
    String parent = submit(task("parent", ""));
    awaitRunning(1);

    client.tasks().cancel(parent).join();

    awaitRunning(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldReportACancellationOnlyToAStreamThatAsks(boolean asks) {
    List<StreamGrantsResponse> responses = new CopyOnWriteArrayList<>();
    AgentEpoch agent =
        AgentEpoch.of(
            client
                .agents()
                .register(RegisterAgentRequest.newBuilder().setAgentId("a").build())
                .join());
    OpenGrants open =
        OpenGrants.newBuilder().addQueues("work").setCredit(2).setPushCancellations(asks).build();
    closing(
        client.tasks().of(agent).stream(
            open,
            new GrantListener() {
              @Override
              public void onGrants(StreamGrantsResponse response) {
                responses.add(response);
              }

              @Override
              public void onEnd(CaxtonException failure) {}
            }));
    String id = submit(task("work", ""));
    soon().until(() -> responses.size() == 1);

    client.tasks().cancel(id).join();
    submit(task("work", ""));

    soon().until(() -> responses.size() >= (asks ? 3 : 2));
    assertThat(responses)
        .flatMap(StreamGrantsResponse::getCancelledList)
        .map(HeldGrant::getTaskId)
        .isEqualTo(asks ? List.of(id) : List.of());
  }
}
