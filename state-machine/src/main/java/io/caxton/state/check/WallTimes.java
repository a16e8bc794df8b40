package io.caxton.state.check;

/**
 * Checks wall-clock times, and recognizes present-day timestamps in a unit other than milliseconds.
 */
public final class WallTimes {
  // The years 2008 to 2128.
  private static final long PRESENT_SECONDS_MIN = 1_200_000_000L;
  private static final long PRESENT_SECONDS_MAX = 5_000_000_000L;

  private WallTimes() {}

  /** Accepts 0, which means that the field is not set. */
  public static void check(Checks checks, Path path, String name, long millis) {
    checks.range(path, name, millis, 0, Long.MAX_VALUE);
    String unit =
        isPresent(millis)
            ? "seconds"
            : isPresent(millis / 1_000_000)
                ? "microseconds"
                : isPresent(millis / 1_000_000_000) ? "nanoseconds" : "";
    if (!unit.isEmpty()) {
      checks.fail(
          path,
          name,
          millis + ", which looks like " + unit,
          "it must be milliseconds since 1970, a number of 13 digits");
    }
  }

  private static boolean isPresent(long seconds) {
    return seconds >= PRESENT_SECONDS_MIN && seconds <= PRESENT_SECONDS_MAX;
  }
}
