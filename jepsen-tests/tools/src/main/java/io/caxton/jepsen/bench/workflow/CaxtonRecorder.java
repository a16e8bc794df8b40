package io.caxton.jepsen.bench.workflow;

import com.google.common.util.concurrent.Uninterruptibles;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Workflow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Runs {@link StepChain} with the Java SDK. */
record CaxtonRecorder(DurableRun run, Workflow<String, String> echo) implements StepChain.Recorder {
  @Override
  public String record(String key, Supplier<String> step) {
    return run.step(key, String.class, step::get);
  }

  @Override
  public String await(WorkflowShape kind, String key, String text, int port) {
    if (kind == WorkflowShape.CHILD) {
      return run.call(key, echo, text);
    }
    if (kind == WorkflowShape.SLEEP) {
      run.sleep(key, Duration.ofMillis(10));
      return text;
    }
    byte[] request = (run.id() + " " + text).getBytes(StandardCharsets.UTF_8);
    try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      socket.send(
          new DatagramPacket(request, request.length, InetAddress.getLoopbackAddress(), port));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return run.signal(key, "reply", String.class);
  }

  @Override
  public List<String> children(List<String> texts) {
    return run.all(
        "all", texts.stream().map(text -> run.start("child-" + text, echo, text)).toList());
  }

  @Override
  public void slowCall() {
    Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(2));
  }
}
