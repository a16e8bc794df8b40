package io.caxton.jepsen;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.state.Step;
import io.caxton.client.run.Groups;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.TaskOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.stream.IntStream;

/** A process of agents that is there to be killed: RunsHost ADDRESSES URL. The URL counts calls. */
final class RunsHost {
  static final int EFFECTS = 12;
  static final int SUB_TASKS = 1_000;
  static final int WORDS = 300;
  static final RetryPolicy ALWAYS =
      RetryPolicy.newBuilder().setAttemptsMax(1_000).setBackoffMaxMillis(100).build();

  private final String url;

  private RunsHost(String url) {
    this.url = url;
  }

  public static void main(String[] args) throws IOException {
    CaxtonClient client = CaxtonClient.builder().addresses(args[0]).build();
    RunsHost host = new RunsHost(args[1]);
    Agent.builder(client).id("caller").queues("effects").handler(host::effects).start();
    TextAgent.builder(client, TextAgent.WHOLE)
        .onMessage((text, message) -> new Step().event(message.getBody()))
        .start();
    Agent.builder(client)
        .id("workers")
        .queues("ask", "talk", "fan", "paid", "sub")
        .concurrency(50)
        .handler(host::work)
        .start();
    System.in.read();
    System.exit(0);
  }

  private ByteString call(String key) throws IOException {
    try (InputStream answer = URI.create(url + key).toURL().openStream()) {
      return ByteString.readFrom(answer);
    }
  }

  private ByteString effects(TaskContext task) {
    for (int i = 0; i < EFFECTS; i++) {
      task.recorded().effect("e" + i, effect -> call(effect.idempotencyKey()));
    }
    return ByteString.EMPTY;
  }

  private ByteString work(TaskContext task) throws IOException {
    Run run = task.recorded();
    return switch (task.queue()) {
      case "ask" -> {
        String answer = run.ask("go", NewQuestion.newBuilder().setText("Go?").build()).getAnswer();
        yield run.effect("act", effect -> call("act-" + answer));
      }
      case "talk" -> talk(task);
      case "fan" ->
          ByteString.copyFrom(
              run
                  .delegate(
                      "all",
                      Groups.all(
                          IntStream.range(0, SUB_TASKS)
                              .mapToObj(
                                  i ->
                                      NewTask.newBuilder()
                                          .setQueue("sub")
                                          .setRetry(ALWAYS)
                                          .setOutcomeTo(TextAgent.ID)
                                          .setPayload(ByteString.copyFromUtf8(i + ","))
                                          .build())
                              .toList()))
                  .stream()
                  .map(TaskOutcome::getResult)
                  .toList());
      default -> {
        call(task.queue());
        yield task.payload();
      }
    };
  }

  private ByteString talk(TaskContext task) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < WORDS; i++) {
      String word = task.attempt() + "." + i + " ";
      call("talk");
      task.recorded().say(word);
      text.append(word);
    }
    return ByteString.copyFromUtf8(text.toString());
  }
}
