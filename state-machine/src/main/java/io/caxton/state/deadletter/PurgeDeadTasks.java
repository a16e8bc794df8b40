package io.caxton.state.deadletter;

import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.v1.DeadResult;
import io.caxton.v1.PurgeDeadTasksRequest;
import io.caxton.v1.PurgeDeadTasksResponse;
import io.caxton.v1.Reply;

/** Removes dead letters for good. */
final class PurgeDeadTasks {
  private final Replica replica;
  private final TaskStore tasks;
  private final DeadLetters letters;

  PurgeDeadTasks(Replica replica, TaskStore tasks, DeadLetters letters) {
    this.replica = replica;
    this.tasks = tasks;
    this.letters = letters;
  }

  Reply apply(PurgeDeadTasksRequest request) {
    DeadLetters.Done done =
        letters.forEach(
            request.getFleet(),
            request.getSelection(),
            (queue, task) -> {
              tasks.forgetEnded(queue, task);
              return DeadResult.newBuilder().setTaskId(task.getId()).build();
            });
    return Reply.newBuilder()
        .setPurgeDeadTasks(
            PurgeDeadTasksResponse.newBuilder()
                .setApplied(replica.applied())
                .addAllResults(done.results())
                .setNextOrder(done.nextOrder()))
        .build();
  }
}
