package io.caxton.server.http.transport;

import com.sun.net.httpserver.HttpHandler;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequestDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseEncoder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * An HTTP/1.1 server for handlers of the JDK's HTTP API, built on the Netty that gRPC ships. The
 * JDK's own server cannot tell a waiting handler that its client has disconnected.
 */
public final class HttpListener implements AutoCloseable {
  private static final int BACKLOG = 4_096;
  private static final int HEAD_BYTES_MAX = 384 << 10;
  private static final int CHUNK_BYTES_MAX = 16 << 10;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("http", true), NioIoHandler.newFactory());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final int port;

  /**
   * @param tls creates the engine of each connection; empty for plain HTTP
   */
  public HttpListener(
      InetSocketAddress address, Optional<Supplier<SSLEngine>> tls, HttpHandler handler)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            // A client such as netcat closes its sending side and still reads the response.
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    tls.ifPresent(
                        engines ->
                            channel.pipeline().addLast(new SslHandler(engines.get(), threads)));
                    HttpConnection connection = new HttpConnection(channel);
                    channel
                        .pipeline()
                        .addLast(
                            new HttpRequestDecoder(HEAD_BYTES_MAX, HEAD_BYTES_MAX, CHUNK_BYTES_MAX),
                            new HttpResponseEncoder(),
                            connection);
                    threads.execute(() -> connection.serve(handler));
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    threads.shutdownNow();
  }
}
