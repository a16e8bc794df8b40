package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkerTest extends WorkflowTestBase {

  @Test
  void shouldServeManyWorkflowsAndKeepAnOperatorsSettings() throws Exception {
    client
        .queues()
        .put(Queue.newBuilder().setName("shop/0").setRetentionMillis(60_000).build())
        .join();
    client.queues().put(Queue.newBuilder().setName("shop/1").setRunningMax(3).build()).join();
    List<Workflow<Void, String>> workflows =
        IntStream.range(0, 40)
            .mapToObj(i -> Workflow.of("shop/" + i, Void.class, String.class))
            .toList();
    Worker.Builder builder = Worker.builder(client);
    workflows.forEach(workflow -> builder.handle(workflow, (run, nothing) -> workflow.name()));
    closing(builder.start());

    for (Workflow<Void, String> workflow : workflows) {
      assertThat(workflow.submit(client, null).result(PATIENCE)).isEqualTo(workflow.name());
    }
    assertThat(settings("shop/0")).containsExactly(60_000L, false, 0);
    assertThat(settings("shop/1")).containsExactly(604_800_000L, true, 3);
    assertThat(settings("shop/39")).containsExactly(604_800_000L, true, 0);
  }

  @Test
  void shouldStopWhenItsClientIsClosed() throws Exception {
    CaxtonClient own = caxton.newClient().build();
    Worker worker = Worker.builder(own).handle(FLOW, (run, input) -> input).start();
    own.close();
    CompletableFuture.runAsync(worker::awaitStopped, Thread::startVirtualThread)
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  @Tag("long")
  void shouldOutliveMainAndDrainOnSigterm(@TempDir Path folder) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                caxton.address())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    closing(process::destroyForcibly);
    RunHandle<String> handle = FLOW.submit(client, "drained");
    soon().until(() -> !handle.history().isEmpty());
    String agent = client.tasks().get(handle.id()).join().getAgentId();

    process.toHandle().destroy();
    soon()
        .until(
            () ->
                client
                    .agents()
                    .get(agent, ReadOptions.getDefaultInstance())
                    .join()
                    .getAgent()
                    .toString()
                    .contains("DRAINING"));
    process.getOutputStream().close();

    assertThat(handle.result(PATIENCE)).isEqualTo("drained");
    assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
  }

  private List<Object> settings(String name) {
    Queue queue = client.queues().get(name, ReadOptions.getDefaultInstance()).join().getQueue();
    return List.of(queue.getRetentionMillis(), queue.getKeepPayload(), queue.getRunningMax());
  }

  /** Its handler starts after main has returned, and ends when standard input is closed. */
  static final class Program {
    private Program() {}

    public static void main(String[] addresses) {
      Thread main = Thread.currentThread();
      Worker.builder(CaxtonClient.builder().addresses(addresses).build())
          .handle(
              FLOW,
              (run, input) -> {
                main.join();
                run.effect("read", Integer.class, call -> System.in.read());
                return input;
              })
          .start();
    }
  }
}
