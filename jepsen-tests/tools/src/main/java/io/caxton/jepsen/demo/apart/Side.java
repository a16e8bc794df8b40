package io.caxton.jepsen.demo.apart;

import io.caxton.client.cluster.JavaProgram;
import io.caxton.jepsen.demo.process.SpokenLines;
import io.caxton.jepsen.node.TestBed;
import io.caxton.jepsen.node.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The agent of one side, as the demo sees its process. */
final class Side implements AutoCloseable {
  private final String id;
  private final TestNode neighbour;
  private final TestBed bed;
  private final Path folder;
  private final AtomicLong counted = new AtomicLong();
  private final AtomicLong held = new AtomicLong();
  private final AtomicLong recoveries = new AtomicLong();
  private Process process;

  /**
   * @param neighbour on whose host it runs
   */
  Side(String id, TestNode neighbour, TestBed bed, Path folder) {
    this.neighbour = neighbour;
    this.id = id;
    this.bed = bed;
    this.folder = folder;
  }

  void start() throws IOException {
    List<String> arguments =
        List.of(
            String.join(",", bed.cluster().clientAddresses()),
            id,
            folder.resolve("journals").toString());
    List<String> command = new ArrayList<>(bed.net().enter(bed.host(neighbour)));
    command.addAll(JavaProgram.agent(CountingAgent.class, arguments));
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    bed.place(process, bed.host(neighbour));
    SpokenLines.listen(process, folder.resolve(id + ".log"), this::heard);
  }

  private void heard(String line) {
    switch (line) {
      case CountingAgent.HOLDS -> held.incrementAndGet();
      case CountingAgent.RECOVERED -> recoveries.incrementAndGet();
      case CountingAgent.COUNTED + "+" -> counted.incrementAndGet();
      default -> {
        if (line.startsWith(CountingAgent.COUNTED)) {
          counted.set(Long.parseLong(line.substring(CountingAgent.COUNTED.length())));
        }
      }
    }
  }

  String id() {
    return id;
  }

  /** What its state says. */
  long counted() {
    return counted.get();
  }

  /** Of how many rounds it has had the messages. */
  long held() {
    return held.get();
  }

  long recoveries() {
    return recoveries.get();
  }

  /** Lets it handle what it holds. */
  void go() throws IOException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
  }

  /** SIGKILL. */
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
