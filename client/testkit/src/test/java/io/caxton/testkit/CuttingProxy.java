package io.caxton.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Closes each connection after a random number of bytes, usually in the middle of a message. */
final class CuttingProxy implements AutoCloseable {
  final AtomicInteger cuts = new AtomicInteger();
  private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

  CuttingProxy(int targetPort, Random random) throws IOException {
    Thread.startVirtualThread(
        () -> {
          try {
            while (true) {
              Socket client = listener.accept();
              Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
              AtomicInteger left = new AtomicInteger(random.nextInt(20_000, 60_000));
              Thread.startVirtualThread(() -> pass(client, server, left));
              Thread.startVirtualThread(() -> pass(server, client, left));
            }
          } catch (IOException closed) {
            // The test is over.
          }
        });
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void pass(Socket from, Socket to, AtomicInteger left) {
    byte[] buffer = new byte[8 << 10];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (int count = 0; count >= 0; count = from.getInputStream().read(buffer)) {
        int allowed = Math.clamp(left.getAndAdd(-count), 0, count);
        to.getOutputStream().write(buffer, 0, allowed);
        if (allowed < count) {
          cuts.incrementAndGet();
          return;
        }
      }
    } catch (IOException closed) {
      // The other direction was cut.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
