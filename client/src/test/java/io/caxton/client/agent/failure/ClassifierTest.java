package io.caxton.client.agent.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.protobuf.Empty;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.chat.response.StreamingChatResponseHandler;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.model.openai.OpenAiStreamingChatModel;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectUnknown;
import io.caxton.client.agent.FinalFailure;
import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClassifierTest {
  interface Client {
    void call(URI uri, Duration timeout) throws Exception;
  }

  static final class Rejected extends IOException {
    private static final long serialVersionUID = 1;
    private final transient HttpResponse<?> response;

    Rejected(HttpResponse<?> response) {
      this.response = response;
    }

    public HttpResponse<?> response() {
      return response;
    }
  }

  @TestFactory
  Stream<DynamicTest> shouldClassifyJavaNetHttp() throws IOException {
    return check(
        cases("HTTP").filter(each -> each.needs() == null),
        (uri, timeout) -> {
          try (var client = HttpClient.newHttpClient()) {
            var request =
                HttpRequest.newBuilder(uri)
                    .timeout(timeout)
                    .POST(HttpRequest.BodyPublishers.noBody());
            throw new Rejected(client.send(request.build(), HttpResponse.BodyHandlers.ofString()));
          }
        });
  }

  @TestFactory
  Stream<DynamicTest> shouldClassifyHttpUrlConnection() throws IOException {
    return check(
        cases("HTTP").filter(each -> each.needs() == null && each.retryAfterMillis() == null),
        (uri, timeout) -> {
          var connection = uri.toURL().openConnection();
          connection.setReadTimeout((int) timeout.toMillis());
          try (var body = connection.getInputStream()) {
            // Older JDKs do not notice a truncated body.
            if (body.readAllBytes().length < connection.getContentLength()) {
              throw new EOFException();
            }
          }
        });
  }

  @TestFactory
  Stream<DynamicTest> shouldClassifyLangChain4j() throws IOException {
    return check(
        cases("HTTP").filter(each -> each.retryAfterMillis() == null),
        (uri, timeout) ->
            OpenAiChatModel.builder()
                .baseUrl(uri.toString())
                .modelName("m")
                .timeout(timeout)
                .maxRetries(0)
                .build()
                .chat("hello"));
  }

  @TestFactory
  Stream<DynamicTest> shouldClassifyGrpc() throws IOException {
    return check(
        cases("gRPC"),
        (uri, timeout) -> {
          var channel = ManagedChannelBuilder.forTarget(uri.getAuthority()).usePlaintext().build();
          try {
            ClientCalls.blockingUnaryCall(
                channel,
                FailureCase.METHOD,
                CallOptions.DEFAULT.withDeadlineAfter(timeout),
                Empty.getDefaultInstance());
          } finally {
            channel.shutdownNow();
          }
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "event: error\ndata: {\"error\":{\"type\":\"overloaded_error\"}}",
        "data: {\"choi"
      })
  void shouldDoubtAStreamThatFailsAfterStatus200(String events) throws Exception {
    String reply = "HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n" + events + "\n\n";
    var failure = new CompletableFuture<Throwable>();
    try (var server =
        new FailureCase("HTTP", "", null, reply, null, Kind.UNKNOWN, true, null, null).serve()) {
      OpenAiStreamingChatModel.builder()
          .baseUrl("http://127.0.0.1:" + server.port())
          .modelName("m")
          .build()
          .chat(
              "hello",
              new StreamingChatResponseHandler() {
                @Override
                public void onCompleteResponse(ChatResponse response) {
                  failure.complete(new AssertionError(response));
                }

                @Override
                public void onError(Throwable error) {
                  failure.complete(error);
                }
              });
      assertKind(failure.get(1, TimeUnit.MINUTES), Kind.UNKNOWN);
    }
  }

  @Test
  void shouldLetTheMostDoubtfulCauseDecide() {
    var timeout = new TimeoutException();
    var fallback = new ConnectException();
    fallback.addSuppressed(timeout);

    assertKind(fallback, Kind.UNKNOWN);
    assertKind(new EffectUnknown("", new ConnectException()), Kind.UNKNOWN);
    assertKind(new CompletionException(new FinalFailure("", timeout)), Kind.FINAL);
    assertKind(new EffectFailed("key", "TimeoutException"), Kind.FAILED);
    assertKind(new IllegalStateException("timeout"), Kind.FAILED);
    assertKind(new FileNotFoundException(), Kind.SUSPECT);
  }

  private static void assertKind(Throwable error, Kind kind) {
    assertThat(Classifier.classify(error).kind()).as("%s", error).isEqualTo(kind);
    assertThat(Classifier.isTransient(error)).isEqualTo(kind == Kind.UNKNOWN);
  }

  private static Stream<FailureCase> cases(String protocol) throws IOException {
    return FailureCase.all().stream().filter(each -> each.protocol().equals(protocol));
  }

  private static Stream<DynamicTest> check(Stream<FailureCase> cases, Client client) {
    return cases.map(each -> dynamicTest(each.description(), () -> check(each, client)));
  }

  private static void check(FailureCase each, Client client) throws IOException {
    try (var server = each.serve()) {
      var uri = URI.create("http://127.0.0.1:" + server.port());
      var timeout = Duration.ofMillis("hang".equals(each.action()) ? 700 : 20_000);

      Throwable error = catchThrowable(() -> client.call(uri, timeout));

      var status =
          each.status() == null || error instanceof FileNotFoundException
              ? OptionalInt.empty()
              : OptionalInt.of(each.status());
      var delay = Optional.ofNullable(each.retryAfterMillis()).map(Duration::ofMillis);
      assertThat(Classifier.classify(error))
          .as("%s: %s", each.description(), error)
          .isEqualTo(new Classification(each.kind(), status, delay, each.isTransient()));
      Failure failure = Failure.read(Failure.record(error), "");
      assertThat(failure.type()).isEqualTo(error.getClass().getSimpleName());
      assertThat(failure.status()).isEqualTo(status);
      assertThat(failure.retryAfter()).isEqualTo(delay);
    }
  }
}
