package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.run.Groups;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskOutcome;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Delegates each word of its payload to the queue "words" and joins the results. */
public final class FanOutAgent {
  static ByteString handle(TaskContext task) {
    List<NewTask> parts =
        Stream.of(task.payload().toStringUtf8().split(" "))
            .map(ByteString::copyFromUtf8)
            .map(word -> NewTask.newBuilder().setQueue("words").setPayload(word).build())
            .toList();
    List<String> results = new ArrayList<>();
    for (TaskOutcome outcome : task.recorded().delegate("words", Groups.all(parts))) {
      if (outcome.getState() != TaskState.TASK_STATE_COMPLETED) {
        throw new FinalFailure(outcome.getTaskId() + " did not complete: " + outcome.getFailure());
      }
      results.add(outcome.getResult().toStringUtf8());
    }
    return ByteString.copyFromUtf8(String.join(" ", results));
  }

  static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("splitter")
        .queues("sentences")
        .handler(FanOutAgent::handle)
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
