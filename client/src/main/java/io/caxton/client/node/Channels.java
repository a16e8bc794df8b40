package io.caxton.client.node;

import io.caxton.tls.LiveCredentials;
import io.caxton.tls.PemFiles;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Makes channels that share one network thread: nearly all traffic goes to the one leader, and a
 * second thread would only add hand-overs.
 */
public final class Channels implements AutoCloseable {
  private static final int FLOW_CONTROL_BYTES = 4 << 20;

  /** A peer that went away without a word is found out by a ping without an answer. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 3;

  /** A node's former address may drop packets, and its name is resolved only for a new attempt. */
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private final EventLoopGroup network;
  private final Class<? extends Channel> type;
  private final Optional<LiveCredentials> tls;
  private final ChannelCredentials credentials;
  private final Optional<TokenCredentials> token;
  private final Executor blocking;
  private volatile Thread networkThread;

  /**
   * @param blocking for what gRPC must not do on the network thread, such as resolving names
   */
  Channels(Optional<PemFiles> tls, Optional<TokenCredentials> token, Executor blocking) {
    this.token = token;
    this.blocking = blocking;
    boolean epoll = Epoll.isAvailable();
    network =
        new MultiThreadIoEventLoopGroup(
            1, this::newThread, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    type = epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    this.tls = tls.map(Channels::read);
    credentials =
        tls.map(files -> credentials(files, this.tls.orElseThrow()))
            .orElseGet(InsecureChannelCredentials::create);
  }

  private Thread newThread(Runnable run) {
    Thread thread = new Thread(run, "caxton-client-network");
    thread.setDaemon(true);
    networkThread = thread;
    return thread;
  }

  ManagedChannel open(String address) {
    int colon = address.lastIndexOf(':');
    return NettyChannelBuilder.forAddress(
            address.substring(0, colon),
            Integer.parseInt(address.substring(colon + 1)),
            credentials)
        .eventLoopGroup(network)
        .channelType(type)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        .directExecutor()
        .offloadExecutor(blocking)
        .disableRetry()
        .disableServiceConfigLookUp()
        .maxInboundMessageSize(ClientConfig.ANSWER_BYTES_MAX)
        .flowControlWindow(FLOW_CONTROL_BYTES)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .keepAliveWithoutCalls(true)
        .intercept(Channels::callOfNobody)
        .intercept(token.map(bearer -> bearer.interceptorFor(address)).stream().toList())
        .idleTimeout(Long.MAX_VALUE, TimeUnit.NANOSECONDS)
        .build();
  }

  /**
   * A call outlives the one who began it: it carries items of others too, and what its answer
   * starts serves all. So it has no part in the gRPC context of that one, whose end would cancel
   * it.
   */
  private static <Q, R> ClientCall<Q, R> callOfNobody(
      MethodDescriptor<Q, R> method, CallOptions options, io.grpc.Channel next) {
    Context callers = Context.ROOT.attach();
    try {
      return next.newCall(method, options);
    } finally {
      Context.ROOT.detach(callers);
    }
  }

  /** Reads files: not for the network thread. */
  void refreshCredentials() {
    tls.ifPresent(LiveCredentials::refresh);
    token.map(TokenCredentials::source).ifPresent(TokenSource::refresh);
  }

  Optional<TokenCredentials> token() {
    return token;
  }

  public boolean onNetworkThread() {
    return Thread.currentThread() == networkThread;
  }

  @Override
  public void close() {
    network.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private static LiveCredentials read(PemFiles files) {
    try {
      return new LiveCredentials(files, (now, next) -> Optional.empty());
    } catch (IOException unusable) {
      throw new UncheckedIOException(
          "the TLS files cannot be used: " + unusable.getMessage(), unusable);
    }
  }

  private static ChannelCredentials credentials(PemFiles files, LiveCredentials live) {
    TlsChannelCredentials.Builder builder =
        TlsChannelCredentials.newBuilder().trustManager(live.trustManager());
    if (files.certificate().isPresent()) {
      builder.keyManager(live.keyManager());
    }
    return builder.build();
  }
}
