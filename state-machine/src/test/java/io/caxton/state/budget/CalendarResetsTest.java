package io.caxton.state.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.caxton.state.testing.Seeds;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.ZoneOffsets;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

class CalendarResetsTest {
  @Test
  void shouldAgreeWithTheJdkOnEveryDayInEveryZone() {
    for (String name : ZoneId.getAvailableZoneIds()) {
      ZoneId zone = ZoneId.of(name);
      ZoneOffsets offsets = ZoneOffsetsCodec.encode(zone.getRules());
      for (int year : List.of(2100, 2024).subList(0, Seeds.rounds(1, 2))) {
        for (LocalDate day = LocalDate.of(year, 1, 1);
            day.getYear() == year;
            day = day.plusDays(1)) {
          assertPeriod(CalendarPeriod.CALENDAR_PERIOD_DAY, day, day.plusDays(1), zone, offsets);
          if (day.getDayOfWeek() == DayOfWeek.MONDAY) {
            assertPeriod(CalendarPeriod.CALENDAR_PERIOD_WEEK, day, day.plusWeeks(1), zone, offsets);
          }
          if (day.getDayOfMonth() == 1) {
            assertPeriod(
                CalendarPeriod.CALENDAR_PERIOD_MONTH, day, day.plusMonths(1), zone, offsets);
          }
        }
      }
    }
  }

  private static void assertPeriod(
      CalendarPeriod period, LocalDate first, LocalDate next, ZoneId zone, ZoneOffsets offsets) {
    long start = first.atStartOfDay(zone).toInstant().toEpochMilli();
    long end = next.atStartOfDay(zone).toInstant().toEpochMilli();
    for (long now : new long[] {start, end - 1}) {
      assertEquals(
          end, CalendarResets.after(now, period, offsets), () -> period + " " + first + " " + zone);
    }
  }
}
