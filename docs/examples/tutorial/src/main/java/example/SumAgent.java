package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.durable.TypedState;
import io.caxton.client.durable.TypedStep;
import io.caxton.client.durable.Workflow;

/** Adds up the numbers that are submitted to the queue "numbers". */
public final class SumAgent {
  record Added(long number) {}

  // "sum-1" names the stored format. The sum starts at 0, and the lambda applies an event.
  static final TypedState<Long, Added> SUM =
      TypedState.of("sum-1", Long.class, Added.class, 0L, (sum, added) -> sum + added.number());
  static final Workflow<Long, Long> ADD = Workflow.of("numbers", Long.class, Long.class);

  static long add(long sum, long number, TypedStep.ForTask<Added> step) {
    step.event(new Added(number));
    return sum + number;
  }

  static StatefulAgent<Long> start(CaxtonClient client) {
    return StatefulAgent.builder(client, SUM)
        .id("adder")
        .queues(ADD.name())
        .onTask(SUM.taskHandler(ADD, SumAgent::add))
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
