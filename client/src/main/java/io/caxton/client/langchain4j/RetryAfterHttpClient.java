package io.caxton.client.langchain4j;

import com.google.common.reflect.Reflection;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.ResponseInfo;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** Tells a recorded model the Retry-After header, which LangChain4j's exceptions leave out. */
public final class RetryAfterHttpClient extends HttpClient {
  private static final ThreadLocal<AtomicReference<ResponseInfo>> LAST = new ThreadLocal<>();

  /** Has the accessors that the engine looks for in any HTTP client's exception. */
  static final class ErrorResponse extends Exception {
    private static final long serialVersionUID = 1;
    private final int status;
    private final transient HttpHeaders headers;

    ErrorResponse(ResponseInfo response) {
      super("HTTP status " + response.statusCode(), null, false, false);
      status = response.statusCode();
      headers = response.headers();
    }

    public int statusCode() {
      return status;
    }

    public HttpHeaders headers() {
      return headers;
    }
  }

  private final HttpClient client;

  private RetryAfterHttpClient(HttpClient client) {
    this.client = client;
  }

  /**
   * Returns a builder for {@code JdkHttpClientBuilder.httpClientBuilder}. It starts with HTTP/1.1,
   * because some local model servers reject the upgrade to HTTP/2.
   */
  public static HttpClient.Builder newBuilder() {
    HttpClient.Builder builder = HttpClient.newBuilder().version(Version.HTTP_1_1);
    return Reflection.newProxy(
        HttpClient.Builder.class,
        (proxy, method, arguments) -> {
          try {
            Object result = method.invoke(builder, arguments);
            if (result instanceof HttpClient built) {
              return new RetryAfterHttpClient(built);
            }
            return result instanceof HttpClient.Builder ? proxy : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  /** Adds the response to this thread's last request to the exception of a failed call. */
  static <T> T reporting(Supplier<T> call) {
    AtomicReference<ResponseInfo> last = new AtomicReference<>();
    LAST.set(last);
    try {
      return call.get();
    } catch (RuntimeException failure) {
      ResponseInfo response = last.get();
      if (response != null && (response.statusCode() == 429 || response.statusCode() >= 500)) {
        failure.addSuppressed(new ErrorResponse(response));
      }
      throw failure;
    } finally {
      LAST.remove();
    }
  }

  private static <T> BodyHandler<T> observed(BodyHandler<T> handler) {
    AtomicReference<ResponseInfo> last = LAST.get();
    if (last == null) {
      return handler;
    }
    last.set(null);
    return response -> {
      last.set(response);
      return handler.apply(response);
    };
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return client.send(request, observed(handler));
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler) {
    return client.sendAsync(request, observed(handler));
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, HttpResponse.PushPromiseHandler<T> pushes) {
    return client.sendAsync(request, observed(handler), pushes);
  }

  @Override
  public Optional<CookieHandler> cookieHandler() {
    return client.cookieHandler();
  }

  @Override
  public Optional<Duration> connectTimeout() {
    return client.connectTimeout();
  }

  @Override
  public Redirect followRedirects() {
    return client.followRedirects();
  }

  @Override
  public Optional<ProxySelector> proxy() {
    return client.proxy();
  }

  @Override
  public SSLContext sslContext() {
    return client.sslContext();
  }

  @Override
  public SSLParameters sslParameters() {
    return client.sslParameters();
  }

  @Override
  public Optional<Authenticator> authenticator() {
    return client.authenticator();
  }

  @Override
  public Version version() {
    return client.version();
  }

  @Override
  public Optional<Executor> executor() {
    return client.executor();
  }

  @Override
  public WebSocket.Builder newWebSocketBuilder() {
    return client.newWebSocketBuilder();
  }

  @Override
  public void shutdown() {
    client.shutdown();
  }

  @Override
  public void shutdownNow() {
    client.shutdownNow();
  }

  @Override
  public boolean awaitTermination(Duration duration) throws InterruptedException {
    return client.awaitTermination(duration);
  }

  @Override
  public boolean isTerminated() {
    return client.isTerminated();
  }

  @Override
  public void close() {
    client.close();
  }
}
