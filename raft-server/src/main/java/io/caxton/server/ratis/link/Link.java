package io.caxton.server.ratis.link;

import java.io.IOException;
import java.net.ProtocolException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** One connection to a peer's Raft port. One thread may send while another receives. */
public interface Link extends AutoCloseable {
  int NO_TIME_LIMIT = 0;

  /** Does not wait for the reply, but may wait for the network. */
  void send(MessageLite request) throws IOException;

  /**
   * The next reply.
   *
   * @throws IOException if the peer refused or was silent, or the link is closed: it is of no more
   *     use then
   */
  MessageLite receive(int timeoutMillis) throws IOException;

  /** Any thread: ends a send or a receive that waits. */
  @Override
  void close();

  /** For a request that is the only one under way. */
  default <R> R call(MessageLite request, Class<R> reply, int timeoutMillis) throws IOException {
    send(request);
    return as(reply, receive(timeoutMillis));
  }

  static <R> R as(Class<R> kind, MessageLite reply) throws ProtocolException {
    if (!kind.isInstance(reply)) {
      throw new ProtocolException(
          "the peer sent an unexpected response of type " + reply.getClass().getSimpleName());
    }
    return kind.cast(reply);
  }
}
