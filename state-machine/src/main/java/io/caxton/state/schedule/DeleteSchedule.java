package io.caxton.state.schedule;

import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.DeleteScheduleRequest;
import io.caxton.v1.DeleteScheduleResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Schedule;
import java.util.Optional;

/** Removes a schedule, if it still has the expected revision. */
final class DeleteSchedule {
  private final Replica replica;
  private final ScheduleStore schedules;

  DeleteSchedule(Replica replica, ScheduleStore schedules) {
    this.replica = replica;
    this.schedules = schedules;
  }

  Reply apply(DeleteScheduleRequest request) {
    String id = request.getScheduleId();
    Schedule schedule = schedules.find(request.getFleet(), id);
    if (schedule == null) {
      return Refusals.reply(ScheduleStore.notFound(request.getFleet(), id));
    }
    Optional<Refusal> foreign = ScheduleOwners.check(replica, request.getFleet(), schedule);
    if (foreign.isPresent()) {
      return Refusals.reply(foreign.get());
    }
    if (request.hasExpectedRevision()) {
      Optional<Refusal> refusal =
          Refusals.unlessRevision(
              "schedule", id, schedule.getRevision(), request.getExpectedRevision());
      if (refusal.isPresent()) {
        return Refusals.reply(refusal.get());
      }
    }
    schedules.remove(replica.fleets().get(request.getFleet()), schedule);
    return Reply.newBuilder()
        .setDeleteSchedule(DeleteScheduleResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }
}
