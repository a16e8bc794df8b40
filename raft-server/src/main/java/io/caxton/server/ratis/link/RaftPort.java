package io.caxton.server.ratis.link;

import io.caxton.server.ratis.peer.Inbox;
import io.caxton.server.ratis.peer.LeaderLine;
import io.caxton.server.ratis.peer.RatisTls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens for the other nodes. Each connection has a thread, which hands on to the inbox. */
final class RaftPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftPort.class);

  /** A leader keeps two, and any other member one. */
  private static final int CONNECTIONS_MAX = 512;

  private static final long PAUSE_NANOS = 100_000_000;

  private final Inbox inbox;
  private final Optional<RatisTls> tls;
  private final ThreadGroup threads;
  private final ServerSocketChannel listener;
  private final Set<SocketChannel> connections = ConcurrentHashMap.newKeySet();

  /** Guarded by this; made for the first caller that needs it. */
  private GrpcDoor grpc;

  RaftPort(InetSocketAddress address, Inbox inbox, Optional<RatisTls> tls, ThreadGroup threads)
      throws IOException {
    this.inbox = inbox;
    this.tls = tls;
    this.threads = threads;
    listener = ServerSocketChannel.open();
    try {
      listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      listener.socket().bind(address, CONNECTIONS_MAX);
    } catch (IOException e) {
      listener.close();
      throw new BindException(e.getMessage());
    }
    Thread.ofPlatform().group(threads).daemon().name("raft-port").start(this::accept);
  }

  private void accept() {
    while (listener.isOpen()) {
      try {
        SocketChannel channel = listener.accept();
        connections.add(channel);
        if (connections.size() > CONNECTIONS_MAX || !listener.isOpen()) {
          end(channel);
        } else {
          Thread.ofPlatform().group(threads).daemon().name("raft-in").start(() -> greet(channel));
        }
      } catch (IOException e) {
        // Also for want of file descriptors.
        LOG.debug("could not accept a Raft connection: {}", e.toString());
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private void greet(SocketChannel channel) {
    try {
      SocketLink.prepare(channel);
      Socket socket = channel.socket();
      byte[] first = Greeting.read(socket);
      if (first.length > 0 && !Greeting.is(first)) {
        toGrpc(channel, first);
        return;
      }
      Greeting.send(socket, tls.isPresent());
      Greeting.requireAlike(first, tls.isPresent());
      Socket speaker = tls.isPresent() ? tls.get().accept(socket) : socket;
      SocketLink link = new SocketLink(channel, speaker);
      Optional<String> objection =
          inbox.objection(speaker instanceof SSLSocket secure ? secure.getSession() : null);
      if (objection.isPresent()) {
        link.receive(Greeting.TIMEOUT_MILLIS);
        link.send(StringValue.of(objection.get()));
      } else {
        serve(link);
      }
    } catch (IOException e) {
      LOG.debug("a Raft connection ended: {}", e.toString());
    }
    end(channel);
  }

  private void serve(SocketLink link) throws IOException {
    LeaderLine.Connection connection = inbox.connection();
    try {
      while (true) {
        inbox.take(link.receive(Link.NO_TIME_LIMIT), connection, reply -> answer(link, reply));
      }
    } finally {
      connection.broke();
    }
  }

  /** Never waits: few requests are unanswered at once, and replies are small. */
  private static void answer(SocketLink link, MessageLite reply) {
    try {
      link.send(reply);
    } catch (IOException gone) {
      link.close();
    }
  }

  private synchronized void toGrpc(SocketChannel channel, byte[] first) throws IOException {
    if (!listener.isOpen()) {
      throw new IOException("the Raft port is closed");
    }
    if (grpc == null) {
      grpc = new GrpcDoor(inbox, tls);
    }
    connections.remove(channel);
    grpc.take(channel, first);
  }

  private void end(SocketChannel channel) {
    connections.remove(channel);
    SocketLink.close(channel);
  }

  @Override
  public synchronized void close() {
    SocketLink.close(listener);
    connections.forEach(this::end);
    if (grpc != null) {
      grpc.close();
    }
  }
}
