package io.caxton.server.http.transport;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpPrincipal;
import io.caxton.server.read.ResponseMemory;
import io.caxton.v1.ErrorReason;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.codec.DateFormatter;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;

/** One request of an {@link HttpListener} and its response. */
public final class NettyExchange extends HttpExchange {
  private static final Pattern NOT_ASCII = Pattern.compile("[\\x80-\\xff]");

  /** A response up to this size goes to the event loop in one piece. */
  private static final int WHOLE_BYTES_MAX = 16 << 10;

  private record DateHeader(long second, String text) {}

  private static volatile DateHeader date = new DateHeader(0, "");

  private final Channel channel;
  private final HttpRequest request;
  private final CompletableFuture<Void> disconnected;
  private final Headers requestHeaders = new Headers();
  private final Headers responseHeaders = new Headers();
  private final Map<String, Object> attributes = new HashMap<>();
  private InputStream in;
  private OutputStream out = new BufferedOutputStream(new ResponseBody());
  private URI uri;
  private int status = -1;
  private boolean keepAlive;
  private CompletableFuture<Boolean> sent = CompletableFuture.completedFuture(true);

  /** Null unless the response is sent in one piece. */
  private DefaultFullHttpResponse whole;

  NettyExchange(
      Channel channel,
      HttpRequest request,
      InputStream body,
      CompletableFuture<Void> disconnected) {
    this.channel = channel;
    this.request = request;
    this.disconnected = disconnected;
    in = body;
    keepAlive = HttpUtil.isKeepAlive(request);
    request.headers().forEach(header -> requestHeaders.add(header.getKey(), header.getValue()));
  }

  /** Completes, on the event loop, when the client closes the connection or its sending side. */
  public CompletableFuture<Void> disconnected() {
    return disconnected;
  }

  /** Empty for plain HTTP. */
  public Optional<SSLSession> tls() {
    return Optional.ofNullable(channel.pipeline().get(SslHandler.class))
        .map(tls -> tls.engine().getSession());
  }

  /** Returns whether the connection can carry another request. */
  boolean serve(HttpHandler handler) throws IOException {
    Optional<String> malformed = parse();
    if (malformed.isPresent()) {
      reject(malformed.get());
    } else {
      if (HttpUtil.is100ContinueExpected(request)) {
        send(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
      }
      handler.handle(this);
    }
    if (status < 0) {
      return false;
    }
    out.flush();
    beginSending(whole == null ? LastHttpContent.EMPTY_LAST_CONTENT : whole);
    return keepAlive;
  }

  /** Returns what is wrong with the request line or the headers. */
  private Optional<String> parse() {
    if (request.decoderResult().isFailure()) {
      return Optional.of(
          "the request is not valid HTTP: " + request.decoderResult().cause().getMessage());
    }
    String coding = String.join(", ", request.headers().getAll("Transfer-Encoding"));
    if (!coding.isEmpty() && !coding.equalsIgnoreCase("chunked")) {
      return Optional.of("Transfer-Encoding is " + coding + "; only chunked is supported");
    }
    try {
      // curl sends the UTF-8 bytes of a query unescaped, and each arrives here as one character.
      uri =
          new URI(
              NOT_ASCII
                  .matcher(request.uri())
                  .replaceAll(raw -> "%" + Integer.toHexString(raw.group().charAt(0))));
      return String.valueOf(uri.getPath()).startsWith("/")
          ? Optional.empty()
          : Optional.of("the path must begin with /");
    } catch (URISyntaxException e) {
      return Optional.of("the URL is not correctly percent-encoded: " + e.getMessage());
    }
  }

  private void reject(String message) throws IOException {
    JsonObject error = new JsonObject();
    error.addProperty("reason", ErrorReason.INVALID_ARGUMENT.name());
    error.addProperty("message", message);
    error.addProperty("advice", "Correct the request and send it again.");
    error.addProperty("definite", true);
    error.add("details", new JsonObject());
    byte[] body = (error + "\n").getBytes(StandardCharsets.UTF_8);
    keepAlive = false;
    responseHeaders.set("Content-Type", "application/json");
    sendResponseHeaders(400, body.length);
    out.write(body);
  }

  @Override
  public void sendResponseHeaders(int code, long length) throws IOException {
    status = code;
    if (length > 0 && length <= WHOLE_BYTES_MAX) {
      whole =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              HttpResponseStatus.valueOf(code),
              Unpooled.wrappedBuffer(new byte[(int) length]).clear());
    }
    HttpResponse response =
        whole != null
            ? whole
            : new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(code));
    responseHeaders.forEach((name, values) -> response.headers().add(name, values));
    response.headers().set("Date", date());
    if (length != 0) {
      if (!HttpUtil.isContentLengthSet(response)) {
        response.headers().set("Content-length", Math.max(0, length));
      }
    } else if (isHead() || request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
      keepAlive = false;
    } else {
      HttpUtil.setTransferEncodingChunked(response, true);
    }
    response.headers().set("Connection", keepAlive ? "keep-alive" : "close");
    // The head of a stream goes out immediately; any other goes out with its body.
    if (length == 0) {
      send(response);
    } else if (whole == null) {
      channel.write(response);
    }
  }

  private static String date() {
    Instant now = Instant.now();
    DateHeader known = date;
    if (known.second() != now.getEpochSecond()) {
      known = new DateHeader(now.getEpochSecond(), DateFormatter.format(Date.from(now)));
      date = known;
    }
    return known.text();
  }

  private boolean isHead() {
    return getRequestMethod().equals("HEAD");
  }

  /** Blocks while the client does not read, which slows a stream down to the client's pace. */
  private void send(HttpObject part) throws IOException {
    beginSending(part);
    awaitSent();
  }

  private void beginSending(HttpObject part) throws IOException {
    if (!channel.isActive()) {
      throw new EOFException("the client has disconnected");
    }
    // Netty's own wait uses a monitor, which pins a virtual thread before Java 24.
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    channel.writeAndFlush(
        part, channel.newPromise().addListener(done -> written.complete(done.isSuccess())));
    sent = written;
  }

  void afterSent(Runnable action) {
    sent.thenRun(action);
  }

  void awaitSent() throws IOException {
    try {
      if (!sent.get()) {
        throw new EOFException("the client has disconnected");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    } catch (ExecutionException e) {
      throw new IOException(e);
    }
  }

  private final class ResponseBody extends OutputStream {
    /** Each write is copied to direct memory, of which a node has little. */
    private static final int WRITE_BYTES_MAX = 64 << 10;

    /** The caller still holds the message and the text from which it made the bytes. */
    private static final long COPIES = 3;

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (whole != null && !isHead()) {
        whole.content().writeBytes(bytes, offset, length);
        return;
      }
      try (ResponseMemory.Hold unread = ResponseMemory.PROCESS.hold(channel::close)) {
        unread.add(COPIES * length);
        for (int done = 0; done < length && !isHead(); done += WRITE_BYTES_MAX) {
          int part = Math.min(WRITE_BYTES_MAX, length - done);
          send(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes, offset + done, part)));
          unread.remove(part);
        }
      }
    }
  }

  @Override
  public void close() {
    // The response is completed when the handler returns.
  }

  @Override
  public Headers getRequestHeaders() {
    return requestHeaders;
  }

  @Override
  public Headers getResponseHeaders() {
    return responseHeaders;
  }

  @Override
  public URI getRequestURI() {
    return uri;
  }

  @Override
  public String getRequestMethod() {
    return request.method().name();
  }

  @Override
  public String getProtocol() {
    return request.protocolVersion().text();
  }

  @Override
  public InputStream getRequestBody() {
    return in;
  }

  @Override
  public OutputStream getResponseBody() {
    return out;
  }

  @Override
  public int getResponseCode() {
    return status;
  }

  @Override
  public InetSocketAddress getRemoteAddress() {
    return (InetSocketAddress) channel.remoteAddress();
  }

  @Override
  public InetSocketAddress getLocalAddress() {
    return (InetSocketAddress) channel.localAddress();
  }

  @Override
  public Object getAttribute(String name) {
    return attributes.get(name);
  }

  @Override
  public void setAttribute(String name, Object value) {
    attributes.put(name, value);
  }

  @Override
  public void setStreams(InputStream input, OutputStream output) {
    in = input == null ? in : input;
    out = output == null ? out : output;
  }

  @Override
  public HttpPrincipal getPrincipal() {
    return null;
  }

  @Override
  public HttpContext getHttpContext() {
    throw new UnsupportedOperationException("one handler serves all paths");
  }
}
