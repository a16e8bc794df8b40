package io.caxton.jepsen.bench.workflow;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Serves {@link StepChain} with the public API. Each input line, {@code QUEUE API CONNECTIONS
 * CONCURRENCY}, replaces the workers, so the JVM stays warm between cases.
 */
public final class CaxtonWorkerProcess {
  private CaxtonWorkerProcess() {}

  public static void main(String[] addresses) {
    try {
      serve(addresses);
    } catch (Exception failure) {
      System.err.println(failure);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private static void serve(String[] addresses) throws Exception {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Deque<AutoCloseable> open = new ArrayDeque<>();
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      while (!open.isEmpty()) {
        open.pop().close();
      }
      String[] words = line.split(" ", 4);
      String queue = words[0];
      Workflow<String, String> echo = workflow(queue + "-echo");
      int concurrency = Integer.parseInt(words[3]);
      for (int i = 0; i < Integer.parseInt(words[2]); i++) {
        CaxtonClient client = CaxtonClient.builder().addresses(addresses).build();
        open.push(client);
        open.push(
            switch (WorkflowCase.Api.valueOf(words[1])) {
              case STEP ->
                  Worker.builder(client)
                      .concurrency(concurrency)
                      .handle(
                          workflow(queue),
                          (run, text) -> StepChain.run(text, new CaxtonRecorder(run, echo)))
                      .handle(echo, (run, text) -> text)
                      .start();
              case EFFECT ->
                  Agent.builder(client)
                      .id(queue + "-" + i)
                      .queues(queue)
                      .concurrency(concurrency)
                      .handler(CaxtonWorkerProcess::effects)
                      .start();
            });
      }
      System.out.println("ready " + line);
    }
  }

  static Workflow<String, String> workflow(String queue) {
    return Workflow.of(queue, String.class, String.class);
  }

  private static ByteString effects(TaskContext task) {
    Run run = task.recorded();
    return ByteString.copyFromUtf8(
        StepChain.run(
            task.payload().toStringUtf8(),
            (key, step) ->
                run.effect(key, EffectPolicy.REPEAT, effect -> ByteString.copyFromUtf8(step.get()))
                    .toStringUtf8()));
  }
}
