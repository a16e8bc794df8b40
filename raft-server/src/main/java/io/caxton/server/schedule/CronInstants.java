package io.caxton.server.schedule;

import io.caxton.v1.ScheduleSpec;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The instants of a cron expression in a time zone.
 *
 * <p>Where clocks are set forward or back: an expression whose hour is {@code *} follows the time
 * that passes, as if clocks were not touched. One with given hours runs once for each local time
 * that it names: a time that is skipped counts at the moment the clock is set forward, one that
 * comes twice counts the first time.
 */
final class CronInstants implements Instants {
  private final CronExpression times;
  private final ZoneRules rules;

  private CronInstants(CronExpression times, ZoneId zone) {
    this.times = times;
    this.rules = zone.getRules();
  }

  static CronInstants of(ScheduleSpec.Cron spec) {
    ZoneId zone = TimeZones.named("cron.zone", spec.getZone());
    try {
      return new CronInstants(CronExpression.parse(spec.getExpression()), zone);
    } catch (IllegalArgumentException e) {
      throw new BadSpecException(
          "cron.expression",
          "\"" + spec.getExpression() + "\" is not a valid cron expression: " + e.getMessage());
    }
  }

  @Override
  public OptionalLong after(long wallMillis) {
    Instant from = Instant.ofEpochMilli(wallMillis);
    return times.everyHour() ? flowing(from) : named(from);
  }

  /** The next local time, counted on from the last change of the clocks. */
  private OptionalLong flowing(Instant start) {
    Instant from = start;
    LocalDateTime local = LocalDateTime.ofInstant(from, rules.getOffset(from));
    for (Optional<LocalDateTime> next = times.next(local);
        next.isPresent();
        next = times.next(local)) {
      Instant instant = next.get().toInstant(rules.getOffset(from));
      ZoneOffsetTransition change = rules.nextTransition(from);
      if (change == null || instant.isBefore(change.getInstant())) {
        return OptionalLong.of(instant.toEpochMilli());
      }
      from = change.getInstant();
      local = change.getDateTimeAfter().minusNanos(1);
    }
    return OptionalLong.empty();
  }

  /** The next of the local times that are named, each placed once. */
  private OptionalLong named(Instant from) {
    Optional<LocalDateTime> next = times.next(LocalDateTime.ofInstant(from, rules.getOffset(from)));
    while (next.isPresent()) {
      Instant instant = place(next.get());
      if (instant.isAfter(from)) {
        return OptionalLong.of(instant.toEpochMilli());
      }
      next = times.next(next.get());
    }
    return OptionalLong.empty();
  }

  private Instant place(LocalDateTime local) {
    ZoneOffsetTransition change = rules.getTransition(local);
    return change != null && change.isGap()
        ? change.getInstant()
        : local.toInstant(rules.getValidOffsets(local).getFirst());
  }
}
