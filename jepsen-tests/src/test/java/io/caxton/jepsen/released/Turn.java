package io.caxton.jepsen.released;

import io.caxton.jepsen.Needs;
import io.caxton.jepsen.node.FixedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The right to use the fixed addresses, which one at a time has on this machine: whoever listens at
 * this port. It ends with the process, however that ends.
 */
record Turn(ServerSocket socket) implements AutoCloseable {
  private static final int PORT = 27_201;

  static Turn await() {
    Needs.linux("loopback addresses other than 127.0.0.1");
    return take();
  }

  /** Like {@link #await}, for programs that run without JUnit. */
  static Turn take() {
    AtomicReference<Turn> turn = new AtomicReference<>();
    Teller.await(
        "another build on this machine to end its test",
        () -> {
          try {
            turn.set(
                new Turn(new ServerSocket(PORT, 1, InetAddress.getByName(FixedCluster.host(1)))));
            return true;
          } catch (IOException taken) {
            return false;
          }
        });
    return turn.get();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
