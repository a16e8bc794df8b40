package io.caxton.client.console;

import java.time.Duration;

/** The bounds of a number on the command line. */
public final class Range {
  private Range() {}

  /** Throws a {@link CommandFailure} that names the option, the value and the bounds. */
  public static void check(String option, long value, long min, long max) {
    if (value < min || value > max) {
      throw new CommandFailure(
          ExitCode.USAGE, option + " is " + value + ", must be " + min + " to " + max, "");
    }
  }

  /**
   * For fields of 32 bits, which would take another value than the one that was typed.
   *
   * @param max the field's bound
   */
  public static int millis(String option, Duration value, Duration max) {
    if (value.compareTo(max) > 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          option + " is " + value.toMillis() + " ms, must be at most " + max.toMillis() + " ms",
          "The limit equals " + Text.millis((double) max.toMillis()) + ".");
    }
    return Math.toIntExact(value.toMillis());
  }
}
