package io.caxton.jepsen.bench.start;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.console.Range;
import io.caxton.jepsen.bench.loop.Meter;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.v1.NewTask;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "agents",
    description =
        "Measures effects (recorded external calls). Each effect records its intent, runs an empty"
            + " call and records the result.",
    footer = {"", "Example:", "  caxton bench agents --batch 100"})
public final class AgentsBench extends Bench {
  @Option(
      names = "--handlers",
      paramLabel = "N",
      defaultValue = "20",
      description =
          "The number of task handlers that run concurrently (default: ${DEFAULT-VALUE}).")
  private int handlers;

  @Option(
      names = "--batches",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "The number of effect batches per task. The results include the cost of the task itself"
              + " (default: ${DEFAULT-VALUE}).")
  private int batches;

  @Option(
      names = "--batch",
      paramLabel = "N",
      defaultValue = "100",
      description = "The number of concurrent effects in each batch (default: ${DEFAULT-VALUE}).")
  private int batch;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "120",
      description =
          "The length of the measurement in seconds. The first 10 are reported as cold and the last"
              + " 10 as warm (default: ${DEFAULT-VALUE}).")
  private int seconds;

  private final Meter meter = new Meter();
  private final LongAdder calls = new LongAdder();
  private final String queue = "effects-" + System.currentTimeMillis();
  private volatile boolean over;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Range.check("--batch", batch, 1, 10_000);
    Range.check("--batches", batches, 1, 10_000 / batch);
    Range.check("--handlers", handlers, 1, 1_000);
    Range.check("--seconds", seconds, 1, 3_600);
    Range.check("--payload-bytes of results", options.payloadBytes, 0, 256 << 10);
    try (BenchHome home = BenchHome.open(options)) {
      home.own();
      CaxtonClient client = home.client();
      ByteString result = options.payload(4);
      Timeline timeline;
      try (Agent agent =
          Agent.builder(client)
              .id(queue)
              .queues(queue)
              .concurrency(handlers)
              .handler(task -> handle(client, task.recorded(), result))
              .start()) {
        CaxtonException.join(
            client
                .tasks()
                .submitAll(
                    Collections.nCopies(
                        handlers, NewTask.newBuilder().setQueue(agent.id()).build())));
        timeline = Timeline.watch(meter, home.pids(), seconds, this::say);
        over = true;
      }
      List<Stored> stored = List.of(new Stored("effects", meter.acked(), calls.sum()));
      return print(
          new BenchReport("agents")
              .put("cold", timeline.cold().figures())
              .put("warm", timeline.warm().figures()),
          stored);
    }
  }

  private ByteString handle(CaxtonClient client, Run run, ByteString result) {

    if (!over) {
      client.tasks().submit(NewTask.newBuilder().setQueue(queue).build());
    }
    EffectCall<ByteString> call =
        effect -> {
          calls.increment();
          return result;
        };
    for (int first = 0; first < batches * batch; first += batch) {
      long began = System.nanoTime();
      IntStream.range(first, first + batch)
          .mapToObj(i -> run.effectAsync("e" + i, EffectPolicy.REPEAT, call))
          .toList()
          .forEach(CompletableFuture::join);
      meter.answered(began, batch);
    }
    return ByteString.EMPTY;
  }
}
