package io.caxton.state.budget;

import io.caxton.v1.ZoneOffsets;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;

/** Converts a time zone's rules to and from their replicated form. Reads no time zone database. */
public final class ZoneOffsetsCodec {
  private static final int DAY_SECONDS = 86_400;
  // Earlier changes would only make every budget larger.
  private static final int FIRST_YEAR = 2020;

  private ZoneOffsetsCodec() {}

  public static ZoneOffsets encode(ZoneRules rules) {
    List<ZoneOffsetTransition> all = rules.getTransitions();
    // The last change always stays, because the yearly rules begin after it.
    List<ZoneOffsetTransition> kept =
        all.stream()
            .filter(
                change ->
                    change.getDateTimeAfter().getYear() >= FIRST_YEAR
                        || change.equals(all.getLast()))
            .toList();
    ZoneOffset initial =
        kept.isEmpty()
            ? rules.getOffset(LocalDate.EPOCH.atStartOfDay())
            : kept.getFirst().getOffsetBefore();
    ZoneOffsets.Builder offsets =
        ZoneOffsets.newBuilder().setInitialOffset(initial.getTotalSeconds());
    for (ZoneOffsetTransition change : kept) {
      offsets
          .addChangesBuilder()
          .setEpochSecond(change.toEpochSecond())
          .setOffsetAfter(change.getOffsetAfter().getTotalSeconds());
    }
    rules.getTransitionRules().forEach(rule -> offsets.addYearlyChanges(encode(rule)));
    return offsets.build();
  }

  private static ZoneOffsets.YearlyChange encode(ZoneOffsetTransitionRule rule) {
    ZoneOffset clock =
        switch (rule.getTimeDefinition()) {
          case UTC -> ZoneOffset.UTC;
          case STANDARD -> rule.getStandardOffset();
          case WALL -> rule.getOffsetBefore();
        };
    return ZoneOffsets.YearlyChange.newBuilder()
        .setMonth(rule.getMonth().getValue())
        .setDayOfMonth(rule.getDayOfMonthIndicator())
        .setDayOfWeek(rule.getDayOfWeek() == null ? 0 : rule.getDayOfWeek().getValue())
        .setSecondOfDay(
            rule.isMidnightEndOfDay() ? DAY_SECONDS : rule.getLocalTime().toSecondOfDay())
        .setClockOffset(clock.getTotalSeconds())
        .setOffsetBefore(rule.getOffsetBefore().getTotalSeconds())
        .setOffsetAfter(rule.getOffsetAfter().getTotalSeconds())
        .build();
  }

  static ZoneRules decode(ZoneOffsets offsets) {
    ZoneOffset initial = ZoneOffset.ofTotalSeconds(offsets.getInitialOffset());
    ZoneOffset before = initial;
    List<ZoneOffsetTransition> changes = new ArrayList<>();
    for (ZoneOffsets.Change change : offsets.getChangesList()) {
      ZoneOffset after = ZoneOffset.ofTotalSeconds(change.getOffsetAfter());
      changes.add(
          ZoneOffsetTransition.of(
              LocalDateTime.ofEpochSecond(change.getEpochSecond(), 0, before), before, after));
      before = after;
    }
    return ZoneRules.of(
        initial,
        initial,
        List.of(),
        changes,
        offsets.getYearlyChangesList().stream().map(ZoneOffsetsCodec::decode).toList());
  }

  private static ZoneOffsetTransitionRule decode(ZoneOffsets.YearlyChange change) {
    return ZoneOffsetTransitionRule.of(
        Month.of(change.getMonth()),
        change.getDayOfMonth(),
        change.getDayOfWeek() == 0 ? null : DayOfWeek.of(change.getDayOfWeek()),
        LocalTime.ofSecondOfDay(change.getSecondOfDay() % DAY_SECONDS),
        change.getSecondOfDay() == DAY_SECONDS,
        ZoneOffsetTransitionRule.TimeDefinition.STANDARD,
        ZoneOffset.ofTotalSeconds(change.getClockOffset()),
        ZoneOffset.ofTotalSeconds(change.getOffsetBefore()),
        ZoneOffset.ofTotalSeconds(change.getOffsetAfter()));
  }
}
