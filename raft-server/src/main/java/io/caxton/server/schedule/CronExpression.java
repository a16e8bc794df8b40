package io.caxton.server.schedule;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The local times of a crontab(5) line, as if clocks were never changed.
 *
 * <p>A day must fit both the day of month and the day of week if either field begins with {@code
 * *}; of two that restrict, one is enough.
 */
final class CronExpression {
  /** 29 February falls on a given weekday at least this often. */
  private static final int YEARS_MAX = 41;

  private static final int MINUTES_A_DAY = 24 * 60;
  private static final Map<String, String> NICKNAMES =
      Map.of(
          "@yearly", "0 0 1 1 *",
          "@annually", "0 0 1 1 *",
          "@monthly", "0 0 1 * *",
          "@weekly", "0 0 * * 0",
          "@daily", "0 0 * * *",
          "@midnight", "0 0 * * *",
          "@hourly", "0 * * * *");

  private final long minutes;
  private final long hours;
  private final long days;
  private final long months;
  private final long weekdays;
  private final boolean eitherDay;

  private CronExpression(String[] fields) {
    minutes = CronField.MINUTE.parse(fields[0]);
    hours = CronField.HOUR.parse(fields[1]);
    days = CronField.DAY.parse(fields[2]);
    months = CronField.MONTH.parse(fields[3]);
    weekdays = CronField.WEEKDAY.parse(fields[4]);
    eitherDay = !fields[2].startsWith("*") && !fields[4].startsWith("*");
  }

  /**
   * @throws IllegalArgumentException saying which part means nothing, and why
   */
  static CronExpression parse(String text) {
    // \h is also the no-break space, which text copied from a page has.
    String line = text.replaceAll("[\\h\\s]+", " ").strip();
    if (line.startsWith("@")) {
      line = NICKNAMES.get(line.toLowerCase(Locale.ROOT));
      if (line == null) {
        throw new IllegalArgumentException(
            "the supported shortcuts are @yearly @monthly @weekly @daily @hourly");
      }
    }
    if (line.contains("TZ=")) {
      throw new IllegalArgumentException(
          "set the time zone separately, not with TZ= in the expression");
    }
    String[] fields = line.split(" ");
    if (fields.length != 5) {
      throw new IllegalArgumentException(
          "it needs 5 fields (minute, hour, day of month, month, day of week) but has "
              + (line.isEmpty() ? 0 : fields.length));
    }
    return new CronExpression(fields);
  }

  boolean everyHour() {
    return hours == CronField.HOUR.parse("*");
  }

  /** The first one after this time; empty if no such day ever comes. */
  Optional<LocalDateTime> next(LocalDateTime after) {
    LocalDate day = after.toLocalDate();
    LocalDate last = day.plusYears(YEARS_MAX);
    int minute = after.getHour() * 60 + after.getMinute() + 1;
    while (!day.isAfter(last)) {
      if (!CronField.has(months, day.getMonthValue())) {
        day = day.withDayOfMonth(1).plusMonths(1);
      } else {
        int next = fits(day) ? nextMinute(minute) : MINUTES_A_DAY;
        if (next < MINUTES_A_DAY) {
          return Optional.of(day.atTime(next / 60, next % 60));
        }
        day = day.plusDays(1);
      }
      minute = 0;
    }
    return Optional.empty();
  }

  private boolean fits(LocalDate day) {
    boolean ofMonth = CronField.has(days, day.getDayOfMonth());
    boolean ofWeek = CronField.has(weekdays, day.getDayOfWeek().getValue() % 7);
    return eitherDay ? ofMonth || ofWeek : ofMonth && ofWeek;
  }

  /** Of the day, from this one on; {@link #MINUTES_A_DAY} if there is none left. */
  private int nextMinute(int from) {
    int minute = from;
    while (minute < MINUTES_A_DAY
        && !(CronField.has(hours, minute / 60) && CronField.has(minutes, minute % 60))) {
      minute += CronField.has(hours, minute / 60) ? 1 : 60 - minute % 60;
    }
    return minute;
  }
}
