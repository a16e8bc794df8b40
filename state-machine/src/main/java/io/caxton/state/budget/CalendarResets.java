package io.caxton.state.budget;

import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.ZoneOffsets;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;

/** Computes when a calendar budget resets, from replicated data only. */
final class CalendarResets {
  private CalendarResets() {}

  /** The first start of a period after this time. */
  static long after(long wallMillis, CalendarPeriod period, ZoneOffsets offsets) {
    ZoneRules rules = ZoneOffsetsCodec.decode(offsets);
    long second = wallMillis / 1_000;
    // No local date is more than one day behind the date in UTC.
    LocalDate day =
        LocalDateTime.ofEpochSecond(second, 0, ZoneOffset.UTC).toLocalDate().minusDays(1);
    do {
      day =
          switch (period) {
            case CALENDAR_PERIOD_DAY -> day.plusDays(1);
            case CALENDAR_PERIOD_WEEK -> day.with(TemporalAdjusters.next(DayOfWeek.MONDAY));
            case CALENDAR_PERIOD_MONTH -> day.with(TemporalAdjusters.firstDayOfNextMonth());
            default -> throw new IllegalArgumentException("not a calendar period: " + period);
          };
    } while (startSecond(day, rules) <= second);
    return startSecond(day, rules) * 1_000;
  }

  /** A skipped midnight counts when the clocks jump, and a repeated one the first time. */
  private static long startSecond(LocalDate day, ZoneRules rules) {
    LocalDateTime midnight = day.atStartOfDay();
    ZoneOffsetTransition change = rules.getTransition(midnight);
    return change != null && change.isGap()
        ? change.toEpochSecond()
        : midnight.toEpochSecond(rules.getOffset(midnight));
  }
}
