package io.caxton.server.http.transport;

import com.sun.net.httpserver.HttpHandler;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes what the event loop decodes to one thread, which serves the requests in order. */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long BODY_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Reading pauses above this, so that a client cannot fill the heap. */
  private static final int QUEUED_MAX = 16;

  /** This much of an unwanted body is read, because a client that is cut off sees no response. */
  private static final int DISCARDED_BYTES_MAX = 64 << 20;

  private enum End {
    BODY,
    INPUT
  }

  private final Channel channel;

  /** Each request is an HttpRequest, the byte arrays of its body, and End.BODY. */
  private final BlockingQueue<Object> arrived = new LinkedBlockingQueue<>();

  private volatile boolean inputEnded;

  /** Set while the serving thread waits for input. A timer for each wait would cost more. */
  private volatile OptionalLong deadline = OptionalLong.empty();

  private volatile CompletableFuture<Void> disconnected = new CompletableFuture<>();

  HttpConnection(Channel channel) {
    this.channel = channel;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Future<?> checks =
        context.executor().scheduleWithFixedDelay(this::checkDeadline, 2, 2, TimeUnit.SECONDS);
    channel.closeFuture().addListener(closed -> checks.cancel(false));
  }

  private void checkDeadline() {
    OptionalLong due = deadline;
    if (due.isPresent() && System.nanoTime() - due.getAsLong() > 0 && arrived.isEmpty()) {
      endInput();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (part instanceof HttpRequest) {
      arrived.add(part);
    }
    if (part.decoderResult().isFailure()) {
      endInput();
    } else if (part instanceof HttpContent content) {
      arrived.add(ByteBufUtil.getBytes(content.content()));
      if (part instanceof LastHttpContent) {
        arrived.add(End.BODY);
      }
    }
    if (arrived.size() > QUEUED_MAX) {
      regulate();
    }
  }

  /** Runs on the event loop. It pauses before it checks, so that the reader cannot miss a pause. */
  private void regulate() {
    channel.config().setAutoRead(false);
    if (arrived.size() <= QUEUED_MAX) {
      channel.config().setAutoRead(true);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
      endInput();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    endInput();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("an HTTP connection failed", cause);
    context.close();
  }

  private void endInput() {
    inputEnded = true;
    arrived.add(End.INPUT);
    disconnected.complete(null);
  }

  /** Blocks until the connection ends. */
  void serve(HttpHandler handler) {
    NettyExchange exchange = null;
    try {
      boolean reusable = true;
      while (reusable && take(System.nanoTime() + IDLE_NANOS) instanceof HttpRequest request) {
        // A client that does not read its responses gets no further ones.
        if (exchange != null) {
          exchange.awaitSent();
        }
        disconnected = new CompletableFuture<>();
        if (inputEnded) {
          disconnected.complete(null);
        }
        Body body = new Body();
        exchange = new NettyExchange(channel, request, body, disconnected);
        reusable = exchange.serve(handler);
        reusable &= body.ended || body.skip(DISCARDED_BYTES_MAX) < DISCARDED_BYTES_MAX;
      }
    } catch (IOException e) {
      LOG.debug("an HTTP connection ended", e);
    } catch (RuntimeException e) {
      LOG.error("a request failed with an internal server error", e);
    } finally {
      if (exchange == null) {
        close();
      } else {
        exchange.afterSent(this::close);
      }
    }
  }

  private void close() {
    if (channel.isOpen()) {
      channel.close();
    }
  }

  private Object take(long deadlineNanos) throws IOException {
    try {
      deadline = OptionalLong.of(deadlineNanos);
      Object next = arrived.take();
      deadline = OptionalLong.empty();
      if (next == End.INPUT) {
        throw new EOFException("the client stopped sending");
      }
      if (!channel.config().isAutoRead()) {
        channel.eventLoop().execute(this::regulate);
      }
      return next;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    }
  }

  private final class Body extends InputStream {
    private final long deadlineNanos = System.nanoTime() + BODY_NANOS;
    private InputStream chunk = InputStream.nullInputStream();
    private boolean ended;

    private InputStream chunk() throws IOException {
      while (!ended && chunk.available() == 0) {
        if (take(deadlineNanos) instanceof byte[] bytes) {
          chunk = new ByteArrayInputStream(bytes);
        } else {
          ended = true;
        }
      }
      return chunk;
    }

    @Override
    public int read() throws IOException {
      return chunk().read();
    }

    /** The inherited method allocates 16 KiB for even the smallest body. */
    @Override
    public byte[] readNBytes(int length) throws IOException {
      ByteArrayOutputStream all = new ByteArrayOutputStream(chunk().available());
      while (all.size() < length && chunk().available() > 0) {
        all.writeBytes(chunk.readNBytes(Math.min(chunk.available(), length - all.size())));
      }
      return all.toByteArray();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return length == 0 ? 0 : chunk().read(into, offset, length);
    }
  }
}
