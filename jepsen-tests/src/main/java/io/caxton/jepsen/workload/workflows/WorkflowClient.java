package io.caxton.jepsen.workload.workflows;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Workflow;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Context;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Submits, signals and sometimes cancels one run after another. Each call is repeated until it is
 * acknowledged.
 */
final class WorkflowClient {
  /**
   * Every signal is sent twice: the first immediately, and the others after they may have been
   * consumed.
   */
  private static final List<Integer> SIGNALS = List.of(0, 0, 1, 2, 1, 2);

  private record PlannedCall(String name, String runId, Long input, Supplier<Object> call) {}

  private final CaxtonClient client;
  private final Workflow<String, Void> workflow;
  private final Caller caller;
  private final Random random;
  private final Supplier<String> ids;
  private final Deque<PlannedCall> calls = new ArrayDeque<>();
  private int runs;

  WorkflowClient(Context context, CaxtonClient client, int number, Supplier<String> ids) {
    this.client = client;
    this.ids = ids;
    workflow = WorkflowHost.rounds(context.prefix());
    caller = new Caller(context);
    random = context.random("client" + number);
    runs = number;
  }

  void step() {
    if (calls.isEmpty()) {
      plan(ids.get(), runs++ % 3 == 0);
    }
    callNext();
  }

  /** Makes the current run's remaining calls, and returns false if one fails. */
  boolean finish() {
    while (!calls.isEmpty()) {
      if (!callNext()) {
        return false;
      }
    }
    return true;
  }

  private boolean callNext() {
    PlannedCall next = calls.getFirst();
    boolean acknowledged =
        caller
            .change(next.name(), next.runId(), next.input(), next.call(), same -> same)
            .isPresent();
    if (acknowledged) {
      calls.removeFirst();
    }
    return acknowledged;
  }

  private void plan(String id, boolean cancels) {
    RunHandle<Void> run = workflow.handle(client, id);
    calls.add(new PlannedCall("submit", id, null, () -> workflow.submit(client, id, id).id()));
    for (int number : cancels ? SIGNALS.subList(0, random.nextInt(SIGNALS.size())) : SIGNALS) {
      calls.add(
          new PlannedCall(
              "signal", id, (long) number, () -> run.signal("item", number, "item-" + number)));
    }
    if (cancels) {
      calls.addAll(Collections.nCopies(2, new PlannedCall("cancel", id, null, run::cancel)));
    } else {
      calls.add(new PlannedCall("finish", id, null, () -> run.signal("finish", 0, "finish")));
    }
  }
}
