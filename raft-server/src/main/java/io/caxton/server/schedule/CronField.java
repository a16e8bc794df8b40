package io.caxton.server.schedule;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One of the five fields of a crontab line: its bounds, and the names that stand for numbers. */
enum CronField {
  MINUTE("minute", 0, 59, ""),
  HOUR("hour", 0, 23, ""),
  DAY("day of month", 1, 31, ""),
  MONTH("month", 1, 12, "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC"),
  /** Sunday is 0 and 7. */
  WEEKDAY("day of week", 0, 7, "SUN MON TUE WED THU FRI SAT");

  private static final int SUNDAY = 7;
  private static final Pattern PART = Pattern.compile("(\\*|(\\w+)(?:-(\\w+))?)(?:/(\\w+))?");

  private final String what;
  private final int min;
  private final int max;
  private final String names;

  CronField(String what, int min, int max, String names) {
    this.what = what;
    this.min = min;
    this.max = max;
    this.names = names;
  }

  /**
   * The values that a list of numbers, ranges and steps names, as bits.
   *
   * @throws IllegalArgumentException saying which part means nothing, and why
   */
  long parse(String text) {
    long values = 0;
    for (String part : text.split(",", -1)) {
      values |= part(part);
    }
    return this == WEEKDAY && has(values, SUNDAY) ? values | 1 : values;
  }

  static boolean has(long values, int value) {
    return (values >>> value & 1) == 1;
  }

  private long part(String part) {
    Matcher form = PART.matcher(part);
    if (!form.matches()) {
      throw refused(
          part,
          "must be *, a number or a range such as 1-5, optionally with a step such as " + "/2");
    }
    int from = form.group(2) == null ? min : value(form.group(2));
    int to = form.group(3) != null ? value(form.group(3)) : from;
    int step = 1;
    if (form.group(4) != null) {
      step = step(part, form.group(4));
    }
    if (form.group(2) == null || (form.group(3) == null && form.group(4) != null)) {
      to = max;
    }
    // Sunday begins a week or ends it.
    if (this == WEEKDAY && from == SUNDAY && to < SUNDAY) {
      from = 0;
    } else if (this == WEEKDAY && from > 0 && to == 0) {
      to = SUNDAY;
    }
    if (from > to) {
      throw refused(
          part, "is a descending range: write " + from + "-" + max + "," + min + "-" + to);
    }
    long values = 0;
    for (int value = from; value <= to; value += step) {
      values |= 1L << value;
    }
    return values;
  }

  private int value(String word) {
    int named = List.of(names.split(" ")).indexOf(word.toUpperCase(Locale.ROOT));
    int value = named >= 0 ? named + min : number(word);
    if (value < min || value > max) {
      throw refused(
          word, "must be " + min + " to " + max + (names.isEmpty() ? "" : " or one of " + names));
    }
    return value;
  }

  private int step(String part, String word) {
    int step = number(word);
    if (step < 1 || step > max) {
      throw refused(part, "must have a step of 1 to " + max);
    }
    return step;
  }

  /** -1 for what is none. */
  private static int number(String word) {
    return word.matches("[0-9]{1,4}") ? Integer.parseInt(word) : -1;
  }

  private IllegalArgumentException refused(String part, String why) {
    return new IllegalArgumentException(what + " \"" + part + "\" " + why);
  }
}
