package io.caxton.client.cli.run;

import io.caxton.client.cli.text.Names;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.Text;
import io.caxton.v1.Budget;
import io.caxton.v1.CalendarPeriod;
import io.caxton.v1.PutBudgetRequest;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and displays the period after which a budget resets. */
final class BudgetPeriod {
  private static final Map<String, CalendarPeriod> CALENDAR =
      Map.of(
          "day",
          CalendarPeriod.CALENDAR_PERIOD_DAY,
          "week",
          CalendarPeriod.CALENDAR_PERIOD_WEEK,
          "month",
          CalendarPeriod.CALENDAR_PERIOD_MONTH);

  private BudgetPeriod() {}

  /** Returns a request in which only the period is set. */
  static final class Converter implements ITypeConverter<PutBudgetRequest> {
    @Override
    public PutBudgetRequest convert(String text) {
      CalendarPeriod calendar = CALENDAR.get(text.strip().toLowerCase(Locale.ROOT));
      if (calendar != null) {
        return PutBudgetRequest.newBuilder().setCalendar(calendar).build();
      }
      try {
        return PutBudgetRequest.newBuilder()
            .setPeriodMillis(new DurationConverter().convert(text).toMillis())
            .build();
      } catch (TypeConversionException e) {
        throw new TypeConversionException(
            e.getMessage() + "; for a calendar period, write day, week or month");
      }
    }
  }

  static String describe(Budget budget) {
    return CALENDAR.entrySet().stream()
        .filter(named -> named.getValue() == budget.getCalendar())
        .map(named -> "every " + named.getKey() + " in " + budget.getZone())
        .findAny()
        .orElse(
            budget.getPeriodMillis() == 0
                ? "never"
                : "every " + Text.duration(budget.getPeriodMillis()));
  }

  /** Empty if the budget never resets. */
  static String nextReset(Budget budget) {
    long end = budget.getPeriodEndWallMillis();
    long period = budget.getPeriodMillis();
    if (end == 0 && period != 0) {
      // The server tracks the end of a fixed period only once something is spent.
      end = (System.currentTimeMillis() / period + 1) * period;
    }
    return ZoneId.getAvailableZoneIds().contains(budget.getZone())
        ? Names.wall(end, ZoneId.of(budget.getZone()))
        : Names.wall(end);
  }
}
