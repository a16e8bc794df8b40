package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.langchain4j.exception.HttpException;
import dev.langchain4j.model.LambdaStreamingResponseHandler;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.client.langchain4j.RecordedStreamingModel;
import io.caxton.client.run.Budgets;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A try spends its reservation unless its cost is known. */
class SpendingTest extends WorkflowTestBase {
  private static final EffectPolicy CHARGED = EffectPolicy.REPEAT.charging("acme", "cents", 10);

  private void runOnBudget(WorkflowHandler<String, String> handler) {
    client.budgets().put(Budgets.charge("acme", "cents", 10_000), Duration.ZERO).join();
    closing(Worker.builder(client).handle(FLOW, handler).start());
    FLOW.submit(client, "in").result();
  }

  private static Exception both(Exception first, Exception second) {
    first.addSuppressed(second);
    return first;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldChargeAllTriesButThoseThatWereTurnedAway(boolean pooled) {
    ExecutorService pool = closing(Executors.newSingleThreadExecutor());
    // A thread that is started here belongs to no effect.
    pool.execute(() -> {});
    List<Exception> free =
        List.of(
            new ConnectException(),
            new IllegalStateException(new HttpException(503, "busy")),
            both(new ConnectException(), new HttpException(429, "busy")),
            both(new ConnectException(), new Exception("#block terminated with an error")));
    List<Exception> billed =
        List.of(
            new IllegalStateException(),
            both(new ConnectException(), new IllegalStateException()),
            both(new IllegalStateException(), new ConnectException()),
            new SocketTimeoutException());
    // After the timeout, each try repeats a call that is in doubt.
    List<Exception> errors = Stream.of(free, billed, free, billed).flatMap(List::stream).toList();
    runOnBudget(
        (run, input) ->
            run.effect(
                "model",
                String.class,
                CHARGED.tries(40, Duration.ZERO),
                call -> {
                  if (call.number() > 2 * errors.size()) {
                    return "done";
                  }
                  CompletableFuture.runAsync(
                          () -> run.say(call.number() % 2 == 0 ? "" : "text"),
                          pooled ? pool : Runnable::run)
                      .join();
                  throw errors.get((call.number() - 1) / 2);
                }));
    assertThat(budget().getSpent()).isEqualTo(10L * (2 * errors.size() - 2 * free.size() + 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldChargeAStreamThatHasBegun(boolean begun) {
    StreamingChatModel overloaded =
        new StreamingChatModel() {
          @Override
          public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
            if (begun) {
              handler.onPartialResponse("text");
            }
            handler.onError(new HttpException(503, "busy"));
          }
        };
    runOnBudget(
        (run, input) -> {
          new RecordedStreamingModel(run.untyped(), "model", overloaded, CHARGED)
              .chat(
                  "hi",
                  LambdaStreamingResponseHandler.onPartialResponseAndError(
                      text -> {}, error -> note("failed")));
          return "";
        });
    assertThat(calls).containsExactly("failed");
    assertThat(budget().getSpent()).isEqualTo(begun ? 10 : 0);
  }

  @Test
  void shouldChargeAnUnusableResultWhatWasReported() {
    assertThatThrownBy(
            () ->
                runOnBudget(
                    (run, input) ->
                        run.effect(
                            "model",
                            String.class,
                            CHARGED,
                            call -> {
                              call.spent(Budgets.charge("acme", "cents", 7));
                              return "x".repeat(2_000_000);
                            })))
        .hasMessageContaining("unusable");
    assertThat(budget().getSpent()).isEqualTo(7);
  }
}
