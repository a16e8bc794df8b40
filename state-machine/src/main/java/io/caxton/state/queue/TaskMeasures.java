package io.caxton.state.queue;

import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Effect;
import io.caxton.state.result.RunMeasure;
import io.caxton.v1.Task;

/** Reports the duration of tasks and the charges of their attempts for the metrics. */
final class TaskMeasures {
  private TaskMeasures() {}

  static void changed(Replica replica, QueueState queue, Task before, Task after) {
    if (TaskPhase.isFinished(after) && !TaskPhase.isFinished(before)) {
      long millis = replica.progress().wallMillis() - before.getSubmittedWallMillis();
      add(replica, queue, new RunMeasure.Ended(Math.max(0, millis)));
    }
    if (before.getChargesCount() > 0
        && TaskPhase.isGranted(before)
        && !TaskPhase.isGranted(after)) {
      add(
          replica,
          queue,
          new RunMeasure.Spent(
              before.getChargesList(), before.getSpentList(), before.getWaitsFor().isEmpty()));
    }
  }

  private static void add(Replica replica, QueueState queue, RunMeasure measure) {
    replica.output().add(new Effect.RunMeasured(queue.fleet().name(), queue.name(), measure));
  }
}
