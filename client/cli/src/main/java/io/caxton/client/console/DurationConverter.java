package io.caxton.client.console;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads 500ms, 2s, 1.5h, 1h30m, 90 seconds, 2 days, PT5M; and 0. A number without a unit is
 * refused, not guessed.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
  private static final Pattern PART =
      Pattern.compile("\\G\\s*([0-9]{1,12}(?:\\.[0-9]{1,9})?)\\s*([a-z]+)\\s*");

  /** A capital M means months in many tools. Only after hours or before seconds is it clear. */
  private static final Pattern CAPITAL_M = Pattern.compile("[^pPhH]*[0-9]\\s*M(?![a-zA-Z])[^sS]*");

  /** More is a slip of the hand, and would not fit the milliseconds and nanoseconds it becomes. */
  private static final Duration MAX = Duration.ofDays(100_000);

  @Override
  public Duration convert(String text) {
    String typed = text.strip().toLowerCase(Locale.ROOT);
    if (typed.equals("0")) {
      return Duration.ZERO;
    }
    // Every command parses its default timeout, and BigDecimal takes 20 ms to initialize.
    if (typed.matches("[0-9]{1,6}s")) {
      return Duration.ofSeconds(Long.parseLong(typed.replace("s", "")));
    }
    if (CAPITAL_M.matcher(text).matches()) {
      throw refused(
          text, "is ambiguous: write m for minutes, or a number of days such as 30d for a month");
    }
    Duration duration = typed.startsWith("p") ? iso(text, typed) : sum(text, typed);
    if (duration.isNegative() || duration.compareTo(MAX) > 0) {
      throw refused(text, "is not between 0 and 100000d");
    }
    if (!duration.isZero() && duration.toMillis() == 0) {
      throw refused(text, "is less than 1ms");
    }
    if (duration.getNano() % 1_000_000 != 0) {
      throw refused(text, "is not a whole number of milliseconds");
    }
    return duration;
  }

  private static Duration sum(String text, String typed) {
    BigDecimal nanos = BigDecimal.ZERO;
    int end = 0;
    Set<BigDecimal> units = new HashSet<>();
    for (Matcher part = PART.matcher(typed); end < typed.length(); end = part.end()) {
      if (!part.find()) {
        throw none(text);
      }
      BigDecimal unit = unitNanos(text, part.group(2));
      if (!units.add(unit)) {
        throw refused(text, "uses the unit " + part.group(2) + " twice");
      }
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unit));
    }
    if (typed.isEmpty()) {
      throw none(text);
    }
    return nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0
        ? MAX.plusDays(1)
        : Duration.ofNanos(nanos.setScale(0, RoundingMode.UP).longValue());
  }

  private static BigDecimal unitNanos(String text, String unit) {
    long millis =
        switch (unit) {
          case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
          case "s", "sec", "secs", "second", "seconds" -> 1_000;
          case "m", "min", "mins", "minute", "minutes" -> 60_000;
          case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
          case "d", "day", "days" -> 86_400_000;
          case "w", "week", "weeks" -> 604_800_000;
          default -> throw none(text);
        };
    return BigDecimal.valueOf(millis * 1_000_000);
  }

  private static Duration iso(String text, String typed) {
    try {
      return Duration.parse(typed);
    } catch (DateTimeException e) {
      throw none(text);
    }
  }

  private static TypeConversionException none(String text) {
    return refused(
        text, "is not a duration: write a number and ms, s, m, h or d, such as 500ms or 2s");
  }

  private static TypeConversionException refused(String text, String why) {
    return new TypeConversionException("'" + text + "' " + why);
  }
}
