package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import dev.langchain4j.http.client.jdk.JdkHttpClient;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.model.openai.OpenAiStreamingChatModel;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Step;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedStreamingModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.client.langchain4j.RetryAfterHttpClient;
import io.caxton.client.langchain4j.StepMemory;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What retries and redrives do with a model's responses and a tool's failures. */
class LangChain4jRecoveryTest extends RunTestBase {
  private static ByteString count(AiServices<LangChain4jProgram.Assistant> service) {
    return bytes(String.valueOf(service.build().count("how many?")));
  }

  private String redrive(String id) {
    assertThat(ended(id).getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
    client
        .tasks()
        .change(ChangeTasksRequest.newBuilder().setChange(TaskChange.TASK_CHANGE_REDRIVE).build())
        .join();
    return id;
  }

  private List<String> discard(String subject, String key, long fence) {
    return client
        .runs()
        .discard(
            DiscardEffectRequest.newBuilder()
                .setSubject(subject)
                .setKey(key)
                .setFence(fence)
                .build())
        .join()
        .getKeysList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRepeatAPaymentThatTimedOutWithItsKey(boolean strict) {
    LangChain4jProgram program = new LangChain4jProgram("custom");
    agent(
        "q",
        task -> {
          program.custom =
              () ->
                  task.recorded()
                      .textEffect(
                          "pay",
                          EffectPolicy.REPEAT,
                          effect -> {
                            if (calls.add(effect.idempotencyKey()) && calls.size() == 1) {
                              throw new SocketTimeoutException();
                            }
                            return "paid";
                          });
          AiServices<LangChain4jProgram.Assistant> service = program.recorded(task.recorded());
          return count(strict ? LangChain4jProgram.strict(service) : service);
        });

    assertThat(result(submit(retried("q", 2)))).isEqualTo("7");
    assertThat(calls).containsExactly(calls.getFirst(), calls.getFirst());
    assertThat(program.log.getLast()).contains("paid").doesNotContain("unknown");
  }

  @Test
  void shouldTellTheModelTheNoteOfAHeldTool() {
    LangChain4jProgram program = new LangChain4jProgram("custom");
    program.custom =
        () -> {
          called(RecordedTools.idempotencyKey());
          throw new UncheckedIOException(new SocketTimeoutException());
        };
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          return count(
              AiServices.builder(LangChain4jProgram.Assistant.class)
                  .chatModel(new RecordedModel(run, "model", program, EffectPolicy.REPEAT))
                  .tools(RecordedTools.list(run, EffectPolicy.holdFor("support"), program.tools)));
        });
    String id = submit(task("q", ""));
    Question held = openQuestion();

    client
        .questions()
        .answer(
            AnswerQuestionRequest.newBuilder()
                .setQuestionId(held.getId())
                .setAnswer("done")
                .setNote("receipt 12")
                .build())
        .join();

    assertThat(result(id)).isEqualTo("7");
    assertThat(calls).singleElement().asString().isSubstringOf(held.getAsked().getText());
    assertThat(program.log.getLast()).contains("receipt 12");
  }

  @Test
  void shouldLetAFinalFailureSettleAToolThatTimedOut() {
    LangChain4jProgram program = new LangChain4jProgram("custom");
    program.custom =
        () -> {
          called("try");
          throw calls.size() == 1
              ? new UncheckedIOException(new SocketTimeoutException())
              : new FinalFailure("card declined");
        };
    agent("q", task -> count(program.recorded(task.recorded())));

    assertThat(result(submit(retried("q", 2)))).isEqualTo("7");
    assertThat(program.log.getLast()).contains("card declined");
  }

  /** Has the accessors of a typical HTTP client's exception. */
  public static final class Throttled extends RuntimeException {
    private static final long serialVersionUID = 1;

    public int statusCode() {
      return 429;
    }

    public HttpHeaders headers() {
      return HttpHeaders.of(Map.of("retry-after-ms", List.of("10")), (name, value) -> true);
    }
  }

  @Test
  void shouldFollowAToolsRetryAfterAndReplayItsLastException() {
    LangChain4jProgram program = new LangChain4jProgram("custom");
    program.custom =
        () -> {
          called("try");
          throw new Throttled();
        };
    agent(
        "q",
        task -> {
          called(
              LangChain4jProgram.observe(
                  LangChain4jProgram.strict(program.recorded(task.recorded()))));
          throw new IOException("replay");
        });

    ended(submit(retried("q", 2)));

    String threw = "threw " + Throttled.class.getName();
    assertThat(calls).containsExactly("try", "try", "try", "try", "try", threw, threw);
  }

  @ParameterizedTest
  @ValueSource(strings = {"blocking", "async", "streaming"})
  void shouldFollowAModelsRetryAfter(String style) throws IOException {
    List<Long> nanos = new CopyOnWriteArrayList<>();
    HttpServer provider = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    provider.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          nanos.add(System.nanoTime());
          exchange.getResponseHeaders().add("Retry-After", nanos.size() == 2 ? "0.3" : "0");
          exchange.sendResponseHeaders(429, -1);
          exchange.close();
        });
    String url = "http://127.0.0.1:" + provider.getAddress().getPort();
    var http = JdkHttpClient.builder().httpClientBuilder(RetryAfterHttpClient.newBuilder());
    var model =
        OpenAiChatModel.builder().baseUrl(url).httpClientBuilder(http).maxRetries(0).build();
    var stream = OpenAiStreamingChatModel.builder().baseUrl(url).httpClientBuilder(http).build();
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          var assistant =
              AiServices.builder(LangChain4jProgram.Assistant.class)
                  .chatModel(new RecordedModel(run, "model", model, EffectPolicy.REPEAT))
                  .streamingChatModel(
                      new RecordedStreamingModel(run, "stream", stream, EffectPolicy.REPEAT))
                  .build();
          Consumer<Throwable> note = error -> called(Throwables.getCausalChain(error).toString());
          switch (style) {
            case "blocking" -> note.accept(catchThrowable(() -> assistant.count("hi")));
            case "async" -> note.accept(catchThrowable(() -> assistant.later("hi").join()));
            default -> assistant.stream("hi").onError(note).start();
          }
          throw new IOException("replay");
        });

    provider.start();
    try {
      ended(submit(retried("q", 2)));
    } finally {
      provider.stop(0);
    }

    assertThat(nanos).hasSize(5);
    assertThat(Duration.ofNanos(nanos.get(2) - nanos.get(1)).toMillis()).isGreaterThan(290);
    assertThat(calls).hasSize(2).allMatch(error -> error.contains("RateLimitException"));
  }

  @Test
  void shouldRejectAReplayThatWouldLoseAnInvocationParameter() {
    LangChain4jProgram program = new LangChain4jProgram("remember");
    agent(
        "q",
        task -> {
          LangChain4jProgram.observe(program.recorded(task.recorded()));
          throw new IOException("replay");
        });

    assertThat(ended(submit(retried("q", 2))).toString()).contains("cannot be restored");
  }

  @Test
  void shouldAskAgainAfterAnUnusableResponseOnRetryAndRedrive() {
    LangChain4jProgram program =
        new LangChain4jProgram("pay:1", "missing", "pay:\"ten\"", "pay:10", "=many");
    agent("q", task -> count(program.recorded(task.recorded())));

    assertThat(result(redrive(submit(retried("q", 3))))).isEqualTo("7");
    assertThat(program.log).containsOnlyOnce("paid 1", "paid 10");
  }

  @Test
  void shouldLetAMessageHandlerDiscardAResponse() {
    LangChain4jProgram program = new LangChain4jProgram("=rude");
    closing(
        StatefulAgent.builder(client, StepMemory.CHATS)
            .id("a")
            .onMessage(
                (none, message, run) -> {
                  RecordedModel model =
                      new RecordedModel(run, "model", program, EffectPolicy.REPEAT);
                  if (called(model.chat("hello")).equals(bytes("rude"))) {
                    model.discardLastResponse();
                    throw new IOException("rude");
                  }
                  return new Step();
                })
            .start());
    client.tasks().cancel(submit(task("nobody", "").setOutcomeTo("a"))).join();

    soon().untilAsserted(() -> assertThat(calls).containsExactly("rude", "7"));
  }

  @Test
  void shouldRetryAConversationAfterAnotherHasContinued() {
    var failing = new LangChain4jProgram("pay:1", "!", "=one");
    var other = new LangChain4jProgram("custom", "pay:2", "=two");
    var started = new CompletableFuture<String>();
    var failed = new CompletableFuture<String>();
    other.custom =
        () -> {
          started.complete("");
          return failed.join();
        };
    ExecutorService threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    agent(
        "q",
        task -> {
          var run = task.recorded();
          var first = threads.submit(() -> other.converse(run, "other"));
          var second =
              threads.submit(
                  () -> {
                    started.join();
                    try {
                      return failing.converse(run, "failing");
                    } finally {
                      failed.complete("ok");
                    }
                  });
          return bytes(first.get() + second.get());
        });

    String id = submit(task("q", ""));
    assertThat(ended(id).getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
    client
        .tasks()
        .change(
            ChangeTasksRequest.newBuilder()
                .setChange(TaskChange.TASK_CHANGE_RESUME)
                .setFilter(TaskFilter.newBuilder().setTaskId(id))
                .addRetryKeys("failing/2")
                .build())
        .join();

    assertThat(result(id)).isEqualTo("twoone");
    assertThat(failing.log).containsOnlyOnce("paid 1");
    assertThat(other.log).containsOnlyOnce("paid 2");
  }

  @Test
  void shouldNotRedriveAFailureThatTheModelHasSeen() {
    LangChain4jProgram program = new LangChain4jProgram("broken", "pay:1");
    agent(
        "q",
        task -> {
          count(program.recorded(task.recorded()));
          throw new FinalFailure("a later step failed");
        });

    ended(redrive(submit(task("q", ""))));

    assertThat(program.log).containsOnlyOnce("broken", "paid 1");
  }

  @Test
  void shouldRedriveAFatalToolFailureAndLetAnOperatorDiscardItsRequest() {
    LangChain4jProgram program = new LangChain4jProgram("pay:1", "broken");
    agent("q", task -> count(LangChain4jProgram.strict(program.recorded(task.recorded()))));
    String first = submit(retried("q", 5));
    String id = redrive(first);
    assertThat(ended(id).getFailuresList()).hasSize(1);
    assertThat(program.log).filteredOn("broken"::equals).hasSize(2);

    assertThatThrownBy(() -> discard(id, "model/1", 0)).hasMessageContaining("may be based on");
    assertThatThrownBy(() -> discard(id, "modle/2", 0)).hasMessageContaining("modle/2");
    assertThatThrownBy(() -> discard(id, "model/2", ended(id).getFence() + 1))
        .hasMessageContaining("not leased");

    assertThat(discard(id, "model/2", 0))
        .containsExactly("model/2", "tool/broken/1")
        .isEqualTo(discard(id, "model/2", 0));

    assertThat(result(redrive(id))).isEqualTo("7");
    assertThatThrownBy(() -> discard(first, "model/2", 0))
        .hasMessageContaining("not a dead letter");
    assertThat(program.log).containsOnlyOnce("paid 1");
  }

  @Test
  void shouldKeepAResultThatWasApprovedOrDelegated() {
    agent("sub", task -> bytes(""));
    agent(
        "q",
        task -> {
          task.recorded().effect("draft", effect -> bytes("text"));
          if (task.payload().isEmpty()) {
            task.recorded().ask("send", NewQuestion.newBuilder().setText("Send?").build());
          } else {
            task.recorded().delegate("send", task("sub", "").build());
          }
          throw new FinalFailure("a later step failed");
        });
    List<String> ids = List.of(submit(task("q", "")), submit(task("q", "delegate")));
    client.questions().answer(openQuestion().getId(), "yes", "").join();

    ids.forEach(
        id ->
            assertThatThrownBy(() -> discard(ended(id).getId(), "draft", 0))
                .hasMessageContaining("/send may be based on"));
  }

  /** Release 1a072859 stores the bare message, a tool's text, and a failure without details. */
  @Test
  void shouldShareRunsWithTheReleasedAdapter() {
    LangChain4jProgram program = new LangChain4jProgram();
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          if (task.attempt() == 1) {
            run.effect(
                "model/1",
                effect ->
                    bytes(
                        """
                        {"toolExecutionRequests":[{"id":"a","name":"pay","arguments":"{\\"n\\":1}"},
                        {"id":"b","name":"broken","arguments":"{}"}],"attributes":{},"type":"AI"}\
                        """));
            run.effect("tool/pay/1", effect -> bytes("paid earlier"));
            run.effectAsync(
                "tool/broken/1",
                EffectPolicy.REPEAT,
                effect -> {
                  throw new IOException("failed earlier");
                });
          } else if (task.attempt() == 2) {
            count(program.recorded(run));
          } else {
            return run.effect("model/2", effect -> bytes("not recorded"));
          }
          throw new IOException("replay");
        });

    assertThat(ChatMessageDeserializer.messageFromJson(result(submit(retried("q", 3)))))
        .isEqualTo(AiMessage.from("7"));
    assertThat(program.log).singleElement().asString().contains("paid earlier", "failed earlier");
  }

  @Test
  void shouldNotTellTheModelThatAToolFailedWhenItsResultIsTooLarge() {
    LangChain4jProgram program = new LangChain4jProgram("custom", "custom");
    program.custom = () -> called("x").toStringUtf8().repeat((1 << 20) + 1);
    agent("q", task -> count(program.recorded(task.recorded())));

    assertThat(ended(submit(task("q", ""))).getFailuresList().toString()).contains("needs a store");
    assertThat(calls).hasSize(1);
  }
}
