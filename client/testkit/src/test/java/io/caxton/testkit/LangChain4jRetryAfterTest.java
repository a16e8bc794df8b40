package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Throwables;
import com.sun.net.httpserver.HttpServer;
import dev.langchain4j.http.client.jdk.JdkHttpClient;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.model.openai.OpenAiStreamingChatModel;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedStreamingModel;
import io.caxton.client.langchain4j.RetryAfterHttpClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Models and tools that ask for a delay. */
class LangChain4jRetryAfterTest extends RunTestBase {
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
    HttpServer provider =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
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
}
