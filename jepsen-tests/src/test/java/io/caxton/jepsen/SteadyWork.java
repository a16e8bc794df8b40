package io.caxton.jepsen;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.v1.NewTask;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Ten tasks a second, whatever comes of them, and an agent that does them. */
final class SteadyWork implements AutoCloseable {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final CaxtonClient client;
  private final Agent agent;

  /** It closes the client. */
  SteadyWork(CaxtonClient client) {
    this.client = client;
    agent =
        Agent.builder(client)
            .id("steady")
            .queues("steady")
            .lease(Duration.ofMinutes(10))
            .concurrency(50)
            .handler(task -> ByteString.EMPTY)
            .start();
    NewTask task = NewTask.newBuilder().setQueue("steady").build();
    timer.scheduleWithFixedDelay(() -> client.tasks().submit(task), 0, 100, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    // First, or the agent would wait for a cluster that may be gone.
    client.close();
    agent.close();
  }
}
