package io.caxton.jepsen.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.RunMessageHandler;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListDeadMessagesRequest;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.RegisterAgentRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every way in which the handling of a message ends. */
@Tag("agents")
@Tag("slow")
class MessageEndingsTest extends AttemptTestBase {
  private final Map<String, Integer> starts = new ConcurrentHashMap<>();

  /** Starts an agent whose handler does something unusual the first time, and succeeds later. */
  private StatefulAgent<Long> agent(String id, int tries, RunMessageHandler<Long> first) {
    return closing(
        StatefulAgent.builder(client, COUNT)
            .id(id)
            .messageTries(tries)
            .closeGrace(Duration.ZERO)
            .onMessage(
                (count, message, run) ->
                    starts.merge(id, 1, Integer::sum) == 1
                        ? first.handle(count, message, run)
                        : new Step().event("handled"))
            .start());
  }

  private void send(String id) {
    AgentMessages sender =
        client
            .conversations()
            .of(
                AgentEpoch.of(
                    client
                        .agents()
                        .register(RegisterAgentRequest.newBuilder().setAgentId("sender").build())
                        .join()));
    sender.open(OpenConversationRequest.newBuilder().setConversationId(id).build()).join();
    sender
        .send(
            NewMessage.newBuilder()
                .setConversationId(id)
                .setToAgent(id)
                .setPerformative(Performative.PERFORMATIVE_INFORM)
                .build())
        .join();
    soon().until(() -> starts.containsKey(id));
  }

  private List<InboxMessage> dead(String id) {
    return client
        .conversations()
        .dead(ListDeadMessagesRequest.newBuilder().setAgentId(id).build())
        .join()
        .getMessagesList();
  }

  private void expectHandledAtSecondStart(StatefulAgent<Long> agent) {
    soon().until(() -> agent.read(count -> count) == 1);
    assertThat(starts).containsEntry(agent.id(), 2);
    assertThat(dead(agent.id())).isEmpty();
  }

  private static Step hang() {
    try {
      new CountDownLatch(1).await();
      return new Step();
    } catch (InterruptedException e) {
      throw new FinalFailure("gave up", e);
    }
  }

  @Test
  void shouldChargeAnExceptionAndRecordItsCause() {
    agent(
        "throws",
        1,
        (count, message, run) -> {
          throw new IllegalStateException("call failed", new IOException("no such customer"));
        });
    send("throws");
    soon()
        .untilAsserted(
            () ->
                assertThat(dead("throws").toString()).contains("call failed", "no such customer"));
    assertThat(starts).containsEntry("throws", 1);
  }

  @Test
  void shouldKeepTheMessageAtAShutdown() {
    StatefulAgent<Long> first = agent("closes", 1, (count, message, run) -> hang());
    send("closes");
    first.close();
    expectHandledAtSecondStart(agent("closes", 1, (count, message, run) -> hang()));
  }

  @Test
  void shouldKeepTheMessageOfAHandlerThatIgnoresTheShutdown() {
    CompletableFuture<Step> late = new CompletableFuture<>();
    StatefulAgent<Long> first = agent("ignores", 1, (count, message, run) -> late.join());
    send("ignores");
    first.close();
    late.complete(new Step().event("late"));
    expectHandledAtSecondStart(agent("ignores", 1, (count, message, run) -> hang()));
  }

  @Test
  void shouldKeepTheMessageWhenTheLeaseIsLost() {
    StatefulAgent<Long> agent = agent("lost", 1, (count, message, run) -> hang());
    send("lost");
    node.silence("lost");
    node.advance(Duration.ofMinutes(1), Duration.ZERO);
    expectHandledAtSecondStart(agent);
  }

  @Test
  void shouldNotChargeASuspension() {
    StatefulAgent<Long> agent =
        agent(
            "asks",
            1,
            (count, message, run) -> {
              run.ask("approval", NewQuestion.newBuilder().setText("Continue?").build());
              return new Step();
            });
    send("asks");
    answerQuestions(1);
    expectHandledAtSecondStart(agent);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldWaitForTheRequestedDelay(boolean charged) {
    Duration delay = Duration.ofSeconds(1);
    StatefulAgent<Long> agent =
        agent(
            "delay-" + charged,
            charged ? 2 : 1,
            (count, message, run) -> {
              throw charged ? RetryAfter.failure(delay, "busy") : RetryAfter.release(delay, "busy");
            });
    long began = System.nanoTime();
    send(agent.id());
    expectHandledAtSecondStart(agent);
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(delay);
  }
}
