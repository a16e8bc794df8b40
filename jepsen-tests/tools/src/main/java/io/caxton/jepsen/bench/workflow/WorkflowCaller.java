package io.caxton.jepsen.bench.workflow;

import io.caxton.jepsen.bench.sequential.SequentialCaller;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;

/** Runs and verifies one workflow at a time, and sends the signals that it asks for. */
record WorkflowCaller(WorkflowCase work, int inputBytes, WorkflowSystem.Connection connection)
    implements SequentialCaller {
  @Override
  public void call(long number) throws Exception {
    if (!work.shape().needsSignals()) {
      run(number, 0);
      return;
    }
    try (DatagramSocket requests = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> answer(requests));
      run(number, requests.getLocalPort());
    }
  }

  private void run(long number, int port) throws Exception {
    String input = StepChain.input(work, number, port, inputBytes);
    StepChain.verify(input, connection.run(input));
  }

  /**
   * A request is a datagram, {@code RECIPIENT TEXT}, because that costs every worker equally
   * little.
   */
  private void answer(DatagramSocket requests) {
    DatagramPacket packet = new DatagramPacket(new byte[1_024], 1_024);
    try {
      do {
        requests.receive(packet);
        String[] words =
            new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8)
                .split(" ", 2);
        connection.signal(words[0], words[1]);
      } while (work.shape() == WorkflowShape.SIGNAL);
    } catch (Exception failure) {
      if (!requests.isClosed()) {
        System.err.println("  cannot send a signal: " + failure);
      }
    }
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
