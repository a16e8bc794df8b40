package io.caxton.server.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Channels to the other nodes' client ports, one each, kept open. Thread-safe. */
public final class PeerChannels implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = 4 << 20;
  private static final long KEEP_ALIVE_SECONDS = 10;
  private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 3;

  /** A peer's former address may drop packets, and its name is resolved only for a new attempt. */
  private static final int CONNECT_TIMEOUT_MILLIS = 2_500;

  /** One that is younger is not dialled anew: the peer itself may be slow. */
  static final long YOUNG_NANOS = 1_500_000_000;

  private record Line(ManagedChannel channel, long sinceNanos) {}

  private final ChannelCredentials credentials;
  private final LongSupplier nanoTime;
  private final Map<String, Line> lines = new HashMap<>();
  private boolean closed;

  public PeerChannels(ChannelCredentials credentials, LongSupplier nanoTime) {
    this.credentials = credentials;
    this.nanoTime = nanoTime;
  }

  /** Not one that waits to dial again: gRPC's pauses grow to two minutes while a peer is away. */
  public synchronized ManagedChannel to(String address) {
    if (lines.computeIfAbsent(address, this::dial).channel().getState(false)
        == ConnectivityState.TRANSIENT_FAILURE) {
      redial(address);
    }
    return lines.get(address).channel();
  }

  /**
   * The next call gets a new connection. After a partition the old one is of no use for as long as
   * that lasted: TCP doubles its pauses. Calls under way keep the one they have.
   */
  synchronized void redial(String address) {
    Line old = lines.get(address);
    if (old != null && !closed && nanoTime.getAsLong() - old.sinceNanos() > YOUNG_NANOS) {
      lines.put(address, dial(address));
      old.channel().shutdown();
    }
  }

  private Line dial(String address) {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget("dns:///" + address, credentials)
            .directExecutor()
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .intercept(PeerChannels::callOfNobody)
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .build();
    return new Line(channel, nanoTime.getAsLong());
  }

  /**
   * What one client's call asks of a peer often serves others too, so it has no part in the gRPC
   * context of that call, whose end would cancel it.
   */
  private static <Q, R> ClientCall<Q, R> callOfNobody(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    Context callers = Context.ROOT.attach();
    try {
      return next.newCall(method, options);
    } finally {
      Context.ROOT.detach(callers);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    lines.values().forEach(line -> line.channel().shutdownNow());
  }
}
