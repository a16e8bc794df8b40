package io.caxton.client.cli.demo;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;
import io.caxton.client.cluster.JavaProgram;
import io.caxton.v1.Capability;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The shop's agents, in a process of their own: it is killed now and then, and they come back. */
public final class Staff {
  private static final Duration LEASE = Duration.ofSeconds(3);

  private static final StateType<Long> SOLD =
      StateType.of(
          "sold-1",
          () -> 0L,
          (sold, event) -> sold + 1,
          sold -> ByteString.copyFromUtf8(sold.toString()),
          bytes -> Long.valueOf(bytes.toStringUtf8()));

  private Staff() {}

  static ProcessBuilder process(String address) {
    return new ProcessBuilder(JavaProgram.agent(Staff.class, List.of(address)))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
  }

  public static void main(String[] args) throws IOException {
    CaxtonClient client =
        CaxtonClient.builder().environment(Map.of()).addresses(args).clientName("bookshop").build();
    Thread.startVirtualThread(() -> bookkeeper(client));
    clerk(client, "clerk-anna", 2);
    clerk(client, "clerk-ben", 1);
    Agent.builder(client)
        .id("painter")
        .queues("covers")
        .capability(Capability.newBuilder().setName("drawing").setConcurrency(2).build())
        .concurrency(2)
        .lease(LEASE)
        .handler(task -> work(task, 600))
        .start();
    // Its input ends with the process that started it.
    while (System.in.read() >= 0) {}
    Runtime.getRuntime().halt(0);
  }

  private static void clerk(CaxtonClient client, String id, int concurrency) {
    Agent.builder(client)
        .id(id)
        .queues("orders", "money", "letters")
        .label("room", "front")
        .concurrency(concurrency)
        .lease(LEASE)
        .handler(task -> work(task, 400))
        .start();
  }

  /** Counts what was sold, and tells who asks. */
  private static void bookkeeper(CaxtonClient client) {
    StatefulAgent.builder(client, SOLD)
        .id("bookkeeper")
        .lease(LEASE)
        .onMessage((sold, m) -> new Step().event(m.getBody()).reply(m, (sold + 1) + " sold so far"))
        .start();
  }

  private static ByteString work(TaskContext task, int millis) throws InterruptedException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    Thread.sleep(millis / 2 + random.nextInt(millis));
    String order = task.payload().toStringUtf8();
    if (order.contains("card is refused")) {
      throw new FinalFailure("the customer's card was refused");
    }
    if (order.contains("bank is closed")) {
      throw new IllegalStateException("the bank does not answer");
    }
    if (order.contains("no address") || random.nextInt(25) == 0) {
      throw new IllegalStateException("the customer's address could not be found");
    }
    return ByteString.copyFromUtf8("done: " + order);
  }
}
