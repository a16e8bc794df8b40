package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.exception.HttpException;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.output.FinishReason;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.TokenStream;
import dev.langchain4j.service.tool.ToolErrorHandlerResult;
import dev.langchain4j.service.tool.ToolExecutionErrorHandler;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedStreamingModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A resume repeats the tools whose errors no model has seen. */
class LangChain4jOutageTest extends WorkflowTestBase {
  interface Clerk {
    String answer(String text);

    TokenStream stream(String text);
  }

  record Tools(Supplier<String> work, Supplier<String> mailer) {
    @Tool
    String first() {
      return work.get();
    }

    @Tool
    String mail() {
      return mailer.get();
    }
  }

  private volatile boolean down = true;
  private boolean fallsBack;
  private boolean fails;
  private boolean mailsThroughAgent;
  private Consumer<AiServices<Clerk>> configure = service -> {};

  private String available(String result) {
    if (down) {
      throw new HttpException(503, "busy");
    }
    return result;
  }

  private ChatResponse respond(ChatRequest request) {
    AiMessage message =
        request.messages().size() == 1
            ? AiMessage.from(
                Stream.of("first", "mail")
                    .map(
                        name ->
                            ToolExecutionRequest.builder()
                                .id(name)
                                .name(name)
                                .arguments("{}")
                                .build())
                    .toList())
            : AiMessage.from(
                available(((ToolExecutionResultMessage) request.messages().get(2)).text()));
    return ChatResponse.builder().aiMessage(message).build();
  }

  private static String backup(Run run) {
    ChatModel model =
        new ChatModel() {
          @Override
          public ChatResponse doChat(ChatRequest request) {
            return ChatResponse.builder().aiMessage(AiMessage.from("backup")).build();
          }
        };
    return AiServices.create(
            Clerk.class, new RecordedModel(run, "backup", model, EffectPolicy.REPEAT))
        .answer("go");
  }

  private String ask(Run run, boolean streams, Supplier<String> work) {
    ChatModel model =
        new ChatModel() {
          @Override
          public ChatResponse doChat(ChatRequest request) {
            return respond(request);
          }
        };
    StreamingChatModel streaming =
        new StreamingChatModel() {
          @Override
          public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
            handler.onCompleteResponse(respond(request));
          }
        };
    AiServices<Clerk> service =
        AiServices.builder(Clerk.class)
            .chatModel(new RecordedModel(run, "model", model, EffectPolicy.REPEAT))
            .streamingChatModel(
                new RecordedStreamingModel(run, "stream", streaming, EffectPolicy.REPEAT))
            .tools(
                RecordedTools.list(
                    run,
                    EffectPolicy.REPEAT,
                    new Tools(work, () -> mailsThroughAgent ? backup(run) : note("mail"))))
            .toolExecutionErrorHandler(
                (error, context) ->
                    ToolErrorHandlerResult.text(fallsBack ? backup(run) : "failed"));
    if (fails) { // The second tool begins after the first has failed, as it can on a busy machine.
      service
          .executeToolsConcurrently(Runnable::run)
          .toolExecutionErrorHandler(ToolExecutionErrorHandler.failInvocationUnlessVisibleToLlm());
    }
    configure.accept(service);
    Clerk clerk = service.build();
    if (!streams) {
      return clerk.answer("go");
    }
    CompletableFuture<ChatResponse> response = new CompletableFuture<>();
    clerk.stream("go")
        .onCompleteResponse(response::complete)
        .onError(response::completeExceptionally)
        .start();
    return response.join().aiMessage().text();
  }

  @Test
  void shouldKeepAFailureThatAnErrorHandlerHasActedOn() throws Exception {
    fallsBack = true;
    RunHandle<String> handle =
        start((run, input) -> ask(run.untyped(), false, () -> available("paid")));
    assertThatThrownBy(() -> handle.result(PATIENCE)).hasMessageContaining("busy");
    down = false;
    handle.resume();
    assertThat(handle.result(PATIENCE)).isEqualTo("backup");
  }

  @ParameterizedTest
  @CsvSource({
    "false,false,true",
    "false,true,true",
    "true,false,true",
    "true,true,true",
    "false,false,false",
    "true,true,false"
  })
  void shouldKeepAFailureOnlyIfALaterCallbackHasActed(
      boolean streams, boolean concurrent, boolean acts) throws Exception {
    AtomicReference<DurableRun> current = new AtomicReference<>();
    configure =
        service -> {
          if (concurrent) {
            service.executeToolsConcurrently();
          }
          service.chatRequestTransformer(
              request -> {
                if (request.messages().toString().contains("failed")) {
                  DurableRun run = current.get();
                  run.step("react", String.class, () -> acts ? backup(run.untyped()) : "logged");
                }
                return request;
              });
        };
    RunHandle<String> handle =
        start(
            (run, input) -> {
              current.set(run);
              return ask(run.untyped(), streams, () -> available("paid"));
            });
    assertThatThrownBy(() -> handle.result(PATIENCE)).hasMessageContaining("busy");
    handle.resume();
    assertThatThrownBy(() -> handle.result(PATIENCE)).hasMessageContaining("busy");
    down = false;
    handle.resume();
    assertThat(handle.result(PATIENCE)).isEqualTo(acts ? "failed" : "paid");
  }

  @ParameterizedTest
  @ValueSource(strings = {"child", "effect", "step"})
  void shouldRepeatAToolWhoseOperationMetAnOutage(String shape) throws Exception {
    serve(CHILD, (run, input) -> pay(run));
    RunHandle<String> handle =
        start(
            (run, input) ->
                ask(
                    run.untyped(),
                    false,
                    () ->
                        switch (shape) {
                          case "child" -> run.call("child", CHILD, "");
                          case "step" -> run.step("step", String.class, () -> pay(run));
                          default -> pay(run);
                        }));
    assertPaidAfterAResume(handle, "busy");
  }

  @Test
  void shouldNotTakeTheSubAgentOfAnotherToolForAReaction() throws Exception {
    mailsThroughAgent = true;
    assertPaidAfterAResume(
        start(
            (run, input) ->
                run.step(
                    "chat",
                    String.class,
                    () -> ask(run.untyped(), false, () -> note(available("paid"))))),
        "busy");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotTellTheModelOfAChildInDoubt(boolean pooled) throws Exception {
    var pool = closing(Executors.newSingleThreadExecutor());
    pool.submit(() -> {}).get();
    serve(
        CHILD,
        (run, input) ->
            run.effect(
                "pay",
                String.class,
                call -> {
                  if (down) {
                    throw new SocketTimeoutException("no response");
                  }
                  return note("paid");
                }));
    assertPaidAfterAResume(
        start(
            (run, input) ->
                ask(
                    run.untyped(),
                    false,
                    () ->
                        CompletableFuture.supplyAsync(
                                () -> run.call("child", CHILD.retry(1, PATIENCE), ""),
                                pooled ? pool : Runnable::run)
                            .join())),
        "failed with an unknown outcome");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void shouldRepeatAStreamThatLacksItsUsualFinishReason(boolean usual, boolean required)
      throws Exception {
    int cut = required ? 1 : 2;
    StreamingChatModel model =
        new StreamingChatModel() {
          @Override
          public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
            note("model");
            handler.onCompleteResponse(
                ChatResponse.builder()
                    .id("id")
                    .aiMessage(AiMessage.from("text"))
                    .finishReason(usual && calls.size() != cut ? FinishReason.STOP : null)
                    .build());
          }
        };
    start(
            (run, input) -> {
              RecordedStreamingModel recorded =
                  new RecordedStreamingModel(run.untyped(), "stream", model, EffectPolicy.REPEAT);
              if (required) {
                recorded.requiringFinishReason();
              }
              Clerk clerk = AiServices.create(Clerk.class, recorded);
              Stream.of("one", "two").forEach(text -> clerk.stream(text).ignoreErrors().start());
              return "";
            })
        .result(PATIENCE);
    assertThat(calls).hasSize(usual ? 3 : 2);
  }

  private String pay(DurableRun run) {
    return run.effect("pay", String.class, call -> note(available("paid")));
  }

  private void assertPaidAfterAResume(RunHandle<String> handle, String failure) throws Exception {
    assertThatThrownBy(() -> handle.result(PATIENCE)).hasMessageContaining(failure);
    down = false;
    handle.resume();
    assertThat(handle.result(PATIENCE)).isEqualTo("paid");
    assertThat(calls).containsOnlyOnce("paid");
  }

  @Test
  void shouldNotTakeAnotherToolOfTheResponseForAReaction() throws Exception {
    fails = true;
    shouldRepeatAToolDespiteLaterOnes(false, false);
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void shouldRepeatAToolDespiteLaterOnes(boolean streams, boolean nested) throws Exception {
    Supplier<String> pay = () -> note(available("paid"));
    RunHandle<String> handle =
        start(
            (run, input) ->
                ask(run.untyped(), streams, nested ? () -> ask(run.untyped(), streams, pay) : pay));
    assertThatThrownBy(() -> handle.result(PATIENCE)).hasMessageContaining("busy");
    calls.clear();
    down = false;
    handle.resume();
    assertThat(handle.result(PATIENCE)).isEqualTo("paid");
    assertThat(calls).containsExactly("paid");
  }
}
