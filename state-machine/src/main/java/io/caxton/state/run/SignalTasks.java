package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.OwnerGuard;
import io.caxton.v1.Reply;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalResult;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.SignalTasksResponse;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;

/** Delivers signals to runs, and starts the run of a task that has recorded nothing yet. */
record SignalTasks(Replica replica, TaskStore tasks, RunStore runs) {
  Reply apply(SignalTasksRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    SignalTasksResponse.Builder response =
        SignalTasksResponse.newBuilder().setApplied(replica.applied());

    for (int i = 0; i < request.getSignalsCount() && replica.work().admits(i); i++) {
      Signal signal = request.getSignals(i);
      Task task = fleet == null ? null : tasks.read(fleet, signal.getTaskId());
      response.addResults(
          task == null
              ? SignalStore.rejected(
                  Refusals.notFound("task", Fleets.nameOf(request.getFleet()), signal.getTaskId()))
              : runs.signals
                  .repeated(
                      fleet,
                      task.getContinuations() == 0
                          ? task.getRunId()
                          : runs.rows.get(fleet, task.getRunId()).getMailbox(),
                      signal)
                  .orElseGet(() -> deliver(fleet, task, signal)));
    }

    return Reply.newBuilder().setSignalTasks(response).build();
  }

  private SignalResult deliver(Fleet fleet, Task task, Signal signal) {
    if (TaskPhase.isFinished(task)) {
      return SignalStore.rejected(OwnerGuard.finished(task));
    }
    String runId = runs.ofTask(fleet, task);
    StoredRun.Builder run = runs.rows.get(fleet, runId).toBuilder();
    SignalResult result = runs.signals.add(fleet, run, signal);
    runs.rows.put(fleet, run.build());
    runs.wakeups.resumeAfterwards(fleet, runId);
    return result;
  }
}
