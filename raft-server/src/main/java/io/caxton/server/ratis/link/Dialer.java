package io.caxton.server.ratis.link;

import io.caxton.server.error.Fatal;
import io.caxton.server.ratis.peer.Peers;
import io.caxton.server.ratis.peer.RatisTls;
import io.caxton.server.ratis.peer.Whereabouts;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** Opens links to the other nodes, where they are now. Thread-safe. */
public final class Dialer {
  public static final int CALL_TIMEOUT_MILLIS = 3_000;

  /** Shorter than TCP's own pause: after a partition a new try is the faster one. */
  private static final int CONNECT_TIMEOUT_MILLIS = 700;

  private final Whereabouts whereabouts;
  private final Optional<RatisTls> tls;

  /** Kept for the next call: an election has no time for a handshake over a long way. */
  private final Map<RaftPeerId, Link> idle = new ConcurrentHashMap<>();

  /** A call goes on when its caller gives up, so that its link serves the next round. */
  private final ExecutorService calls =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("raft-call").factory());

  Dialer(Whereabouts whereabouts, Optional<RatisTls> tls) {
    this.whereabouts = whereabouts;
    this.tls = tls;
  }

  /** The link of the last call, or a new one: a new leader must be heard before a time-out ends. */
  public Link take(RaftPeerId peer) throws IOException {
    Link kept = idle.remove(peer);
    return kept != null ? kept : open(peer);
  }

  public Link open(RaftPeerId peer) throws IOException {
    String address =
        whereabouts
            .raftAddress(peer.toString())
            .orElseThrow(() -> new IOException("the address of " + peer + " is not known"));
    Peers.HostPort at = Peers.hostPort(address);
    SocketChannel channel = connect(at);
    try {
      SocketLink.prepare(channel);
      Socket socket = channel.socket();
      Greeting.send(socket, tls.isPresent());
      byte[] answer = Greeting.read(socket);
      if (Greeting.is(answer)) {
        Greeting.requireAlike(answer, tls.isPresent());
        return new SocketLink(channel, tls.isPresent() ? tls.get().call(socket, at) : socket);
      }
      // gRPC begins with its settings; behind TLS it hangs up on what is no handshake.
      if (answer.length == 0 && tls.isEmpty()) {
        throw new EOFException("the peer closed the connection");
      }
      channel.close();
      return new GrpcLink(address, tls);
    } catch (IOException | RuntimeException e) {
      SocketLink.close(channel);
      throw e;
    }
  }

  private static SocketChannel connect(Peers.HostPort at) throws IOException {
    IOException failure = null;
    for (InetAddress host : InetAddress.getAllByName(at.host())) {
      SocketChannel channel = SocketChannel.open();
      try {
        channel.socket().connect(new InetSocketAddress(host, at.port()), CONNECT_TIMEOUT_MILLIS);
        // Linux may give a caller the very port that it dials, while nobody listens there.
        if (channel.getLocalAddress().equals(channel.getRemoteAddress())) {
          throw new ConnectException("Connection refused");
        }
        return channel;
      } catch (IOException e) {
        SocketLink.close(channel);
        failure = e;
      }
    }
    throw Objects.requireNonNull(failure);
  }

  /** The request may arrive twice: a kept link shows only in use that its peer has restarted. */
  <R> R call(RaftRpcRequestProto envelope, MessageLite request, Class<R> reply) throws IOException {
    RaftPeerId peer = RaftPeerId.valueOf(envelope.getReplyId());
    try {
      return calls.submit(() -> call(peer, request, reply)).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the call to " + peer + " was interrupted");
    } catch (ExecutionException e) {
      Fatal.raise(e);
      throw new IOException(e.getCause().getMessage(), e.getCause());
    } catch (RejectedExecutionException e) {
      throw new IOException("this node has stopped", e);
    }
  }

  private <R> R call(RaftPeerId peer, MessageLite request, Class<R> reply) throws IOException {
    Link kept = idle.remove(peer);
    if (kept != null) {
      try {
        return call(peer, kept, request, reply);
      } catch (IOException e) {
        if (e instanceof SocketTimeoutException) {
          throw e;
        }
      }
    }
    return call(peer, open(peer), request, reply);
  }

  private <R> R call(RaftPeerId peer, Link link, MessageLite request, Class<R> kind)
      throws IOException {
    boolean kept = false;
    try {
      R reply = link.call(request, kind, CALL_TIMEOUT_MILLIS);
      // An older peer is not sent this request, so the link would never show that it was upgraded.
      boolean untried = link instanceof GrpcLink && request instanceof ReadIndexRequestProto;
      kept = !untried && idle.putIfAbsent(peer, link) == null;
      return reply;
    } finally {
      if (!kept || calls.isShutdown()) {
        link.close();
      }
    }
  }

  void forget(RaftPeerId peer) {
    Optional.ofNullable(idle.remove(peer)).ifPresent(Link::close);
  }

  void close() {
    calls.shutdownNow();
    idle.keySet().forEach(this::forget);
  }
}
