package io.caxton.client.cli.schedule;

import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.console.Text;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.ScheduleState;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/** Schedules as people read them. */
public final class ScheduleText {
  private ScheduleText() {}

  static Table table(List<Schedule> schedules) {
    Table table = new Table("ID", "WHEN", "STATE", "NEXT", "LAST", ">RUNS", ">MISSED");
    for (Schedule schedule : schedules) {
      table.row(
          schedule.getId(),
          when(schedule.getSpec()),
          state(schedule.getState()),
          wall(schedule, schedule.getNextInstant()),
          wall(schedule, schedule.getLastInstant()),
          schedule.getRuns(),
          schedule.getMissedTotal());
    }
    return table;
  }

  static Sheet sheet(Schedule schedule) {
    return new Sheet()
        .line("id", schedule.getId())
        .line("when", when(schedule.getSpec()))
        .line("state", state(schedule.getState()))
        .line("note", schedule.getNote())
        .line("next", wall(schedule, schedule.getNextInstant()))
        .line("buffered", wall(schedule, schedule.getBufferedInstant()))
        .line("last", wall(schedule, schedule.getLastInstant()))
        .line("last task", schedule.getLastTaskId())
        .line("queue", schedule.getTask().getQueue())
        .line("payload", Names.bytes(schedule.getTask().getPayload()))
        .line("priority", schedule.getTask().getPriority())
        .line("fairness key", schedule.getTask().getFairnessKey())
        .retry(schedule.getTask().getRetry())
        .line("anchor", Names.wall(schedule.getSpec().getEvery().getAnchorWallMillis()))
        .duration("late after", schedule.getLateAfterMillis())
        .line("catch up max", schedule.getCatchUpMax())
        .line("catch up", ProtoJson.name(schedule.getCatchUp().getValueDescriptor()))
        .line("overlap", ProtoJson.name(schedule.getOverlap().getValueDescriptor()))
        .line("until", wall(schedule, schedule.getUntilWallMillis()))
        .line("runs", schedule.getRuns() + bound(schedule.getRunsMax()))
        .line("submitted", schedule.getSubmittedTotal())
        .line("triggered", schedule.getTriggeredTotal())
        .line("missed", schedule.getMissedTotal())
        .line("overlapped", schedule.getOverlappedTotal())
        .line("rejected", schedule.getRefusedTotal())
        .line("last rejection", schedule.getLastRefusal().getMessage())
        .line("labels", Names.labels(schedule.getLabelsList()))
        .line("revision", schedule.getRevision());
  }

  /** In the zone that its expression is meant in, or else the reader's. */
  public static String wall(Schedule schedule, long millis) {
    if (millis == 0 || !schedule.getSpec().hasCron()) {
      return Names.wall(millis);
    }
    String zone = schedule.getSpec().getCron().getZone();
    try {
      ZoneId known = zone.isEmpty() ? ZoneOffset.UTC : ZoneId.of(zone);
      return Names.wall(millis, known) + " " + (zone.isEmpty() ? "UTC" : zone);
    } catch (DateTimeException unknownHere) {
      return Names.wall(millis);
    }
  }

  private static String bound(long max) {
    return max == 0 ? "" : " of " + max;
  }

  public static String state(ScheduleState state) {
    return state == ScheduleState.UNRECOGNIZED ? "?" : ProtoJson.name(state.getValueDescriptor());
  }

  private static String when(ScheduleSpec spec) {
    return switch (spec.getSpecCase()) {
      case AT -> "at " + Names.wall(spec.getAt().getWallMillis());
      case EVERY -> "every " + Text.millis(spec.getEvery().getEveryMillis());
      case CRON ->
          spec.getCron().getExpression()
              + (spec.getCron().getZone().isEmpty() ? " UTC" : " " + spec.getCron().getZone());
      case SPEC_NOT_SET -> "(unknown)";
    };
  }
}
