import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.exception.InternalServerException;
import dev.langchain4j.exception.InvalidRequestException;
import dev.langchain4j.exception.ToolErrorVisibleToLlm;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.CompleteToolCall;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.model.openai.OpenAiStreamingChatModel;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.Result;
import dev.langchain4j.service.TokenStream;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedStreamingModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The LangChain4j agent of the differential test. See README.md. */
public final class LangChain4jSubject {
  public record Request(String prompt, boolean stream) {}

  public record Answer(String output, String usage) {}

  private record Job(String job, String key) {}

  interface Assistant {
    Result<String> chat(String prompt);

    TokenStream stream(String prompt);
  }

  private static final Gson JSON = new Gson();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final EffectPolicy RETRIED = EffectPolicy.REPEAT.tries(3, Duration.ofMillis(50));
  private static String url;
  private static ChatModel model;
  private static StreamingChatModel streamingModel;

  /** Null in a plain run. */
  private final DurableRun durable;

  private final Request request;

  private LangChain4jSubject(DurableRun durable, Request request) {
    this.durable = durable;
    this.request = request;
  }

  public static void main(String[] args) throws Exception {
    boolean plain = args[0].equals("plain");
    url = args[1];
    model =
        OpenAiChatModel.builder()
            .baseUrl(url + "/v1")
            .modelName("scripted")
            .timeout(TIMEOUT)
            .maxRetries(plain ? 1 : 0)
            .build();
    streamingModel =
        OpenAiStreamingChatModel.builder()
            .baseUrl(url + "/v1")
            .modelName("scripted")
            .timeout(TIMEOUT)
            .build();
    if (plain) {
      runPlain();
      return;
    }
    Worker.builder(CaxtonClient.builder().build())
        .handle(
            Workflow.of("agent", Request.class, Answer.class),
            (run, request) -> new LangChain4jSubject(run, request).converse(new StringBuffer()))
        .start()
        .awaitStopped();
  }

  private static void runPlain() throws Exception {
    for (Scanner lines = new Scanner(System.in, UTF_8); lines.hasNextLine(); ) {
      Request request = JSON.fromJson(lines.nextLine(), Request.class);
      StringBuffer text = new StringBuffer();
      Answer answer = new LangChain4jSubject(null, request).converse(text);
      var result = Map.of("output", answer.output(), "usage", answer.usage(), "text", text);
      System.out.writeBytes((JSON.toJson(result) + '\n').getBytes(UTF_8));
    }
    System.out.flush();
    System.exit(0);
  }

  private Answer converse(StringBuffer text) throws Exception {
    Answer answer;
    try {
      answer = ask(new MainTools(), request.prompt(), text);
    } catch (InvalidRequestException refused) {
      answer = new Answer("refused", "");
    }
    String end = request.prompt() + "-end";
    if (durable == null) {
      post(end, null);
    } else {
      durable.effect("end", String.class, call -> post(end, call.idempotencyKey()));
    }
    // The test compares the run's output, so this compares what the service's callback received.
    return new Answer(answer.output(), answer.usage() + text);
  }

  private Answer ask(Tools tools, String prompt, StringBuffer text) throws Exception {
    Assistant assistant = service(tools).executeToolsConcurrently().build();
    if (!request.stream()) {
      Result<String> result = assistant.chat(prompt);
      return new Answer(result.content(), result.tokenUsage().toString());
    }
    CompletableFuture<ChatResponse> done = new CompletableFuture<>();
    assistant.stream(prompt)
        .onPartialResponse(text::append)
        .onCompleteResponse(done::complete)
        .onError(done::completeExceptionally)
        .start();
    try {
      return new Answer(done.get().aiMessage().text(), done.get().tokenUsage().toString());
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof Exception cause ? cause : failed;
    }
  }

  private AiServices<Assistant> service(Tools tools) {
    AiServices<Assistant> service = AiServices.builder(Assistant.class);
    if (durable == null) {
      return service.chatModel(model).streamingChatModel(new RetriedStream()).tools(tools);
    }
    Run run = durable.untyped();
    var streaming = new RecordedStreamingModel(run, "stream", streamingModel, RETRIED);
    return service
        .chatModel(new RecordedModel(run, "model", model, RETRIED).throwOriginalExceptions())
        .streamingChatModel(tools instanceof MainTools ? streaming.saying() : streaming)
        .tools(RecordedTools.list(run, EffectPolicy.REPEAT, tools));
  }

  class Tools {
    @Tool
    String work(String job) throws Exception {
      return post(job, durable == null ? null : RecordedTools.idempotencyKey());
    }

    @Tool
    String pay(String job) throws Exception {
      boolean approved =
          durable == null ? !job.endsWith("-no") : durable.approve("approval", "Pay?", job);
      return approved ? work(job) : "Too much.";
    }
  }

  final class MainTools extends Tools {
    @Tool
    String delegate(String job) throws Exception {
      return ask(new Tools(), job, new StringBuffer()).output();
    }
  }

  private static String post(String job, String key) throws Exception {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create(url + "/tool"))
                .POST(HttpRequest.BodyPublishers.ofString(JSON.toJson(new Job(job, key))))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() == 422) {
      throw ToolErrorVisibleToLlm.from(response.body());
    }
    return response.body();
  }

  /** LangChain4j's streaming client has no retries of its own. */
  private static final class RetriedStream implements StreamingChatModel {
    @Override
    public void doChat(ChatRequest request, StreamingChatResponseHandler handler) {
      streamingModel.chat(
          request,
          new StreamingChatResponseHandler() {
            @Override
            public void onPartialResponse(String text) {
              handler.onPartialResponse(text);
            }

            @Override
            public void onCompleteToolCall(CompleteToolCall call) {
              handler.onCompleteToolCall(call);
            }

            @Override
            public void onCompleteResponse(ChatResponse response) {
              handler.onCompleteResponse(response);
            }

            @Override
            public void onError(Throwable error) {
              if (error instanceof InternalServerException) {
                doChat(request, handler);
              } else {
                handler.onError(error);
              }
            }
          });
    }
  }
}
