package io.caxton.state.queue;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.order.QueueDefaults;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.PutQueueResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.Optional;

/** Sets a queue's defaults, for the tasks in it too; begins the queue if there is none. */
final class PutQueue {
  private final Replica replica;
  private final QueueStore queues;

  PutQueue(Replica replica, QueueStore queues) {
    this.replica = replica;
    this.queues = queues;
  }

  Reply apply(PutQueueRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    String name = QueueDefaults.nameOf(request.getQueue().getName());
    if (request.hasExpectedRevision()) {
      QueueState before = fleet == null ? null : FleetQueues.of(fleet).get(name);
      Optional<Refusal> refusal =
          Refusals.unlessRevision(
              "queue",
              name,
              before == null ? 0 : before.toQueue().getRevision(),
              request.getExpectedRevision());
      if (refusal.isPresent()) {
        return Refusals.reply(refusal.get());
      }
    }
    if (fleet == null) {
      Optional<Refusal> refusal = replica.checkFleets();
      if (refusal.isPresent()) {
        return Refusals.reply(refusal.get());
      }
      fleet = replica.fleets().add(request.getFleet());
    }
    QueueState queue = FleetQueues.of(fleet).get(name);
    if (queue == null) {
      Optional<Refusal> refusal = queues.check(fleet);
      if (refusal.isPresent()) {
        return Refusals.reply(refusal.get());
      }
      queue = queues.begin(fleet, name);
    }
    queues.put(
        queue,
        request.getQueue().toBuilder()
            .setName(name)
            .setRevision(replica.progress().position())
            .build());
    return Reply.newBuilder()
        .setPutQueue(
            PutQueueResponse.newBuilder().setApplied(replica.applied()).setQueue(queue.toQueue()))
        .build();
  }
}
