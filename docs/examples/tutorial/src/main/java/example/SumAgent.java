package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.state.StateType;
import io.caxton.client.agent.state.Step;

/** Adds up the numbers that are submitted to the queue "numbers". */
public final class SumAgent {
  static final StateType<Long> SUM =
      StateType.of(
          "sum-1", // schema id: names the checkpoint format
          () -> 0L, // initial state
          (sum, event) -> sum + Long.parseLong(event.body().toStringUtf8()), // apply an event
          sum -> ByteString.copyFromUtf8(sum.toString()), // encode a checkpoint
          bytes -> Long.valueOf(bytes.toStringUtf8())); // decode a checkpoint

  static Step add(long sum, TaskContext task) {
    long number = Long.parseLong(task.payload().toStringUtf8());
    return new Step().event(Long.toString(number)).result("sum " + (sum + number));
  }

  static StatefulAgent<Long> start(CaxtonClient client) {
    return StatefulAgent.builder(client, SUM)
        .id("adder")
        .queues("numbers")
        .onTask(SumAgent::add)
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build();
        StatefulAgent<Long> agent = start(client)) {
      long sum = agent.read(state -> state);
      System.out.println("Process " + ProcessHandle.current().pid() + " is ready with sum " + sum);
      agent.awaitStopped();
    }
  }
}
