package io.caxton.server;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Ports for servers whose address must be known before they start. A closed ephemeral port is not
 * safe, because the system may hand it out again at once.
 */
public final class TestPorts {
  /** Below the ports of the system tests, which run concurrently and restart their nodes. */
  private static final int FIRST = 11_000;

  private static final int COUNT = 1_000;

  /** Concurrent test processes start at different ports. */
  private static long next = ProcessHandle.current().pid() * 383;

  private TestPorts() {}

  public static synchronized int next() throws IOException {
    for (int i = 0; i < COUNT; i++) {
      int port = FIRST + (int) (next++ % COUNT);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException taken) {
        // Try the next port.
      }
    }
    throw new BindException("No port is free from " + FIRST + " to " + (FIRST + COUNT - 1));
  }
}
