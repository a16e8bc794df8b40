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
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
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
  private volatile CompletableFuture<Void> disconnected = new CompletableFuture<>();

  HttpConnection(Channel channel) {
    this.channel = channel;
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
    regulate();
  }

  private synchronized void regulate() {
    channel.config().setAutoRead(arrived.size() <= QUEUED_MAX);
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
    try {
      boolean reusable = true;
      while (reusable && take(System.nanoTime() + IDLE_NANOS) instanceof HttpRequest request) {
        disconnected = new CompletableFuture<>();
        if (inputEnded) {
          disconnected.complete(null);
        }
        Body body = new Body();
        reusable = new NettyExchange(channel, request, body, disconnected).serve(handler);
        reusable &= body.skip(DISCARDED_BYTES_MAX) < DISCARDED_BYTES_MAX;
      }
    } catch (IOException e) {
      LOG.debug("an HTTP connection ended", e);
    } catch (RuntimeException e) {
      LOG.error("a request failed with an internal server error", e);
    } finally {
      if (channel.isOpen()) {
        channel.close();
      }
    }
  }

  private Object take(long deadlineNanos) throws IOException {
    try {
      Object next = arrived.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (next == null || next == End.INPUT) {
        throw new EOFException("the client stopped sending");
      }
      regulate();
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

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return length == 0 ? 0 : chunk().read(into, offset, length);
    }
  }
}
