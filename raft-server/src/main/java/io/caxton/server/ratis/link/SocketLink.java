package io.caxton.server.ratis.link;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import jdk.net.ExtendedSocketOptions;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link Frames} on a blocking socket, for either side: no thread stands between it and its user.
 */
final class SocketLink implements Link {
  private static final Logger LOG = LoggerFactory.getLogger(SocketLink.class);
  private static final int KEEP_ALIVE_SECONDS = 30;

  private final SocketChannel channel;
  private final DataInputStream in;
  private final OutputStream out;

  /**
   * @param speaker the channel's socket, or TLS on top of it
   */
  SocketLink(SocketChannel channel, Socket speaker) throws IOException {
    this.channel = channel;
    in = new DataInputStream(new BufferedInputStream(speaker.getInputStream()));
    out = speaker.getOutputStream();
  }

  /** Before the greeting. Keep-alive ends a connection whose other machine has vanished. */
  static void prepare(SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
      channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
    }
    channel.socket().setSoTimeout(Greeting.TIMEOUT_MILLIS);
  }

  @Override
  public synchronized void send(MessageLite message) throws IOException {
    out.write(Frames.of(message));
  }

  @Override
  public MessageLite receive(int timeoutMillis) throws IOException {
    channel.socket().setSoTimeout(timeoutMillis);
    MessageLite message = Frames.read(in);
    if (message instanceof StringValue refusal) {
      throw new IOException(refusal.getValue());
    }
    return message;
  }

  /** Not by TLS, whose farewell would wait behind a send. */
  @Override
  public void close() {
    close(channel);
  }

  static void close(Closeable channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("could not close a Raft connection: {}", e.toString());
    }
  }
}
