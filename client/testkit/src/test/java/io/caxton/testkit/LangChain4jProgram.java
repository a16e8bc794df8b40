package io.caxton.testkit;

import dev.langchain4j.agent.tool.P;
import dev.langchain4j.agent.tool.ReturnBehavior;
import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.data.image.Image;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.exception.RateLimitException;
import dev.langchain4j.exception.ToolErrorVisibleToLlm;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.openai.OpenAiChatResponseMetadata;
import dev.langchain4j.model.openai.OpenAiTokenUsage;
import dev.langchain4j.model.output.FinishReason;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.Result;
import dev.langchain4j.service.TokenStream;
import dev.langchain4j.service.UserMessage;
import dev.langchain4j.service.tool.ToolArgumentsErrorHandler;
import dev.langchain4j.service.tool.ToolExecutionErrorHandler;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A LangChain4j service with a scripted model. It logs everything that the model and tools see. */
final class LangChain4jProgram implements ChatModel {
  interface Assistant {
    Result<String> chat(@UserMessage String text, InvocationParameters parameters);

    CompletableFuture<String> later(String text);

    TokenStream stream(String text);

    int count(String text);
  }

  record Order(String id, int cents) {}

  static final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1;
    final int code;

    Declined(int code) {
      super("declined ".repeat(100));
      this.code = code;
    }
  }

  final class Tools {
    @Tool
    String pay(@P(name = "n", value = "cents") int cents) {
      return log("paid " + cents);
    }

    @Tool
    List<Order> orders() {
      return List.of(new Order(log("orders"), 5));
    }

    @Tool
    void nothing() {
      log("nothing");
    }

    @Tool(name = "leer_ü")
    String empty() {
      return log("");
    }

    @Tool
    Image picture() {
      return Image.builder().base64Data(log("AAAA")).mimeType("image/png").build();
    }

    @Tool
    String user(InvocationParameters parameters) {
      parameters.put("seen", List.of(1L));
      return log(parameters.get("user"));
    }

    @Tool
    void remember(InvocationParameters parameters) {
      parameters.put("orders", new ArrayList<>(List.of(orders(), new Object())));
    }

    @Tool(returnBehavior = ReturnBehavior.IMMEDIATE)
    Order immediate() {
      return new Order(log("immediate"), 1);
    }

    @Tool
    CompletableFuture<Order> future() {
      return CompletableFuture.completedFuture(new Order(log("future"), 1));
    }

    @Tool
    String visible() {
      throw ToolErrorVisibleToLlm.from(log("no such order"));
    }

    @Tool
    String broken() {
      log("broken");
      throw new Declined(51);
    }

    @Tool
    String custom() {
      return custom.get();
    }
  }

  final List<String> log = new CopyOnWriteArrayList<>();
  final AtomicInteger responses = new AtomicInteger();
  final Tools tools = new Tools();
  volatile Supplier<String> custom;
  private final List<String> script;

  /** Each line is a response: "=text", or tool requests such as "pay:1 pay:2". Then comes "7". */
  LangChain4jProgram(String... script) {
    this.script = List.of(script);
  }

  private String log(String event) {
    log.add(event);
    return event;
  }

  @Override
  public ChatResponse doChat(ChatRequest request) {
    log(request.messages() + " " + request.toolSpecifications());
    int number = responses.getAndIncrement();
    String line = number < script.size() ? script.get(number) : "=7";
    if (line.equals("!")) {
      throw new RateLimitException("slow down");
    }
    AiMessage message =
        line.startsWith("=")
            ? AiMessage.from(line.substring(1))
            : AiMessage.from(
                Stream.of(line.split(" "))
                    .map(
                        call ->
                            ToolExecutionRequest.builder()
                                .id(number + call)
                                .name(call.split(":")[0])
                                .arguments(
                                    call.contains(":")
                                        ? "{\"n\":" + call.split(":")[1] + "}"
                                        : "{}")
                                .build())
                    .toList());
    OpenAiTokenUsage usage =
        OpenAiTokenUsage.builder()
            .inputTokenCount(3)
            .outputTokenCount(4)
            .totalTokenCount(7)
            .inputTokensDetails(
                OpenAiTokenUsage.InputTokensDetails.builder().cachedTokens(2).build())
            .build();
    return ChatResponse.builder()
        .aiMessage(message)
        .metadata(
            OpenAiChatResponseMetadata.builder()
                .id("r" + number)
                .modelName("scripted")
                .serviceTier("flex")
                .finishReason(FinishReason.LENGTH)
                .tokenUsage(usage)
                .build())
        .build();
  }

  @Override
  public CompletableFuture<ChatResponse> doChatAsync(ChatRequest request) {
    return CompletableFuture.supplyAsync(() -> doChat(request));
  }

  AiServices<Assistant> plain() {
    return AiServices.builder(Assistant.class).chatModel(this).tools(tools);
  }

  AiServices<Assistant> recorded(Run run) {
    return AiServices.builder(Assistant.class)
        .chatModel(new RecordedModel(run, "model", this, EffectPolicy.REPEAT))
        .tools(RecordedTools.of(run, EffectPolicy.REPEAT, tools));
  }

  String converse(Run run, String name) {
    return recorded(run)
        .chatModel(new RecordedModel(run, name, this, EffectPolicy.REPEAT))
        .build()
        .chat("hello", new InvocationParameters())
        .content();
  }

  static AiServices<Assistant> strict(AiServices<Assistant> service) {
    return service
        .toolArgumentsErrorHandler(ToolArgumentsErrorHandler.sendExceptionMessageToLlm())
        .toolExecutionErrorHandler(ToolExecutionErrorHandler.failInvocationUnlessVisibleToLlm());
  }

  /** Describes everything that the caller of the service can observe. */
  static String observe(AiServices<Assistant> service) {
    InvocationParameters parameters = InvocationParameters.from("user", "ann");
    try {
      Result<String> result = service.build().chat("hello", parameters);
      return Arrays.asList(
              result.content(),
              result.finishReason(),
              result.tokenUsage(),
              result.finalResponse(),
              parameters,
              result.toolExecutions().stream()
                  .map(
                      tool ->
                          Arrays.asList(
                              tool.request(),
                              tool.resultContents(),
                              tool.resultObject(),
                              tool.hasFailed()))
                  .toList())
          .toString();
    } catch (Declined declined) {
      return "declined with " + declined.code;
    } catch (RuntimeException thrown) {
      return "threw " + thrown;
    }
  }
}
