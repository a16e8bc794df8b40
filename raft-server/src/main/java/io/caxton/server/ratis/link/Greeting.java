package io.caxton.server.ratis.link;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The first bytes of either side, before TLS if there is any. Whoever begins otherwise is taken for
 * a node of an older release, which speaks gRPC.
 */
final class Greeting {
  /** For the greeting, and for each step of the handshake of TLS. */
  static final int TIMEOUT_MILLIS = 5_000;

  private static final String PLAIN = "CAXTON1P";
  private static final String TLS = "CAXTON1T";

  private Greeting() {}

  static void send(Socket socket, boolean tls) throws IOException {
    socket.getOutputStream().write((tls ? TLS : PLAIN).getBytes(StandardCharsets.US_ASCII));
  }

  /** Fewer bytes than a greeting has, if the connection was closed. */
  static byte[] read(Socket socket) throws IOException {
    return socket.getInputStream().readNBytes(PLAIN.length());
  }

  static boolean is(byte[] bytes) {
    return List.of(PLAIN, TLS).contains(new String(bytes, StandardCharsets.US_ASCII));
  }

  static void requireAlike(byte[] greeting, boolean tls) throws ProtocolException {
    if (TLS.equals(new String(greeting, StandardCharsets.US_ASCII)) != tls) {
      throw new ProtocolException(
          tls
              ? "this node uses TLS but the peer does not"
              : "the peer uses TLS but this node does not");
    }
  }
}
