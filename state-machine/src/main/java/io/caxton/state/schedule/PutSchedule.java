package io.caxton.state.schedule;

import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.label.Labels;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.text.Envelope;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.PutScheduleResponse;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleState;
import java.util.Locale;
import java.util.Optional;

/**
 * Creates or replaces a schedule, which begins anew. Its first instant is left open: the leader
 * computes it.
 */
final class PutSchedule {
  private final Replica replica;
  private final ScheduleStore schedules;

  PutSchedule(Replica replica, ScheduleStore schedules) {
    this.replica = replica;
    this.schedules = schedules;
  }

  Reply apply(PutScheduleRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Schedule wanted = request.getSchedule();
    Schedule before = fleet == null ? null : fleet.schedules().get(wanted.getId());
    if (isLateRepeat(request, before)) {
      return reply(before);
    }
    Optional<Refusal> refusal =
        ScheduleOwners.check(replica, request.getFleet(), before)
            .or(() -> check(request, fleet, before));
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    Fleet owner = fleet == null ? replica.fleets().add(request.getFleet()) : fleet;
    if (before == null) {
      schedules.makeRoom(owner);
    }
    Schedule schedule = begun(wanted, before);
    if (replica.progress().hasSafeguards()) {
      schedule =
          schedule.toBuilder()
              .setOwner(before == null ? replica.progress().caller() : before.getOwner())
              .build();
    }
    schedules.put(owner, schedule);
    return reply(schedule);
  }

  /** A put that succeeded can be repeated after its last time has passed, and changes nothing. */
  private boolean isLateRepeat(PutScheduleRequest request, Schedule before) {
    return replica.progress().featureLevel() >= FeatureLevel.TIMING
        && before != null
        && !request.hasExpectedRevision()
        && hasPassed(request.getSchedule())
        && Envelope.identity(begun(request.getSchedule(), null))
            .equals(Envelope.identity(begun(before, null)));
  }

  private Reply reply(Schedule schedule) {
    return Reply.newBuilder()
        .setPutSchedule(
            PutScheduleResponse.newBuilder()
                .setApplied(replica.applied())
                .setSchedule(Feed.strip(schedule)))
        .build();
  }

  private Optional<Refusal> check(PutScheduleRequest request, Fleet fleet, Schedule before) {
    Schedule wanted = request.getSchedule();
    if (request.hasExpectedRevision()) {
      Optional<Refusal> mismatch =
          Refusals.unlessRevision(
              "schedule",
              wanted.getId(),
              before == null ? 0 : before.getRevision(),
              request.getExpectedRevision());
      if (mismatch.isPresent()) {
        return mismatch;
      }
    }
    if (hasPassed(wanted)) {
      return Optional.of(never(wanted.getId()));
    }
    if (fleet == null) {
      return replica.checkFleets();
    }
    return before == null && !schedules.hasRoom(fleet)
        ? Optional.of(Refusals.limit("schedules", ScheduleStore.SCHEDULES_MAX))
        : Optional.empty();
  }

  private boolean hasPassed(Schedule wanted) {
    long now = replica.progress().wallMillis();
    return (wanted.getSpec().hasAt() && wanted.getSpec().getAt().getWallMillis() <= now)
        || (wanted.getUntilWallMillis() != 0 && wanted.getUntilWallMillis() <= now);
  }

  private Refusal never(String id) {
    long now = replica.progress().wallMillis();
    return Refusals.of(
        ErrorReason.SCHEDULE_NEVER,
        String.format(Locale.ROOT, "schedule \"%s\" would never run: it is %d already", id, now),
        "wall_millis",
        Long.toString(now));
  }

  private Schedule begun(Schedule wanted, Schedule before) {
    long position = replica.progress().position();
    Schedule.Builder schedule =
        Schedule.newBuilder()
            .setId(wanted.getId())
            .setSpec(wanted.getSpec())
            .setTask(wanted.getTask())
            .setCatchUp(wanted.getCatchUp())
            .setCatchUpMax(wanted.getCatchUpMax())
            .setLateAfterMillis(wanted.getLateAfterMillis())
            .setOverlap(wanted.getOverlap())
            .setUntilWallMillis(wanted.getUntilWallMillis())
            .setRunsMax(wanted.getRunsMax())
            .addAllLabels(Labels.sorted(wanted.getLabelsList()))
            .setState(ScheduleState.SCHEDULE_STATE_ACTIVE)
            .setCreatedPosition(position)
            .setRevision(position)
            .setChangedPosition(position)
            .setPutWallMillis(replica.progress().wallMillis());
    if (before != null) {
      schedule
          .setLastTaskId(before.getLastTaskId())
          .setLastInstant(before.getLastInstant())
          .setTriggeredTotal(before.getTriggeredTotal())
          .setSubmittedTotal(before.getSubmittedTotal())
          .setMissedTotal(before.getMissedTotal() + (before.getBufferedInstant() == 0 ? 0 : 1))
          .setOverlappedTotal(before.getOverlappedTotal())
          .setRefusedTotal(before.getRefusedTotal())
          .setCreatedPosition(before.getCreatedPosition());
      if (before.getState() == ScheduleState.SCHEDULE_STATE_PAUSED) {
        schedule.setState(before.getState()).setNote(before.getNote());
      }
    }
    return schedule.build();
  }
}
