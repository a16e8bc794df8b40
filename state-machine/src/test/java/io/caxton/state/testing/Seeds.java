package io.caxton.state.testing;

import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Seeds for random tests: fixed by default, fresh with {@code -Dcaxton.long=true}, or only the one
 * given by {@code -Dcaxton.seed}.
 */
public final class Seeds {
  private static final long FIXED = 1;
  private static final boolean LONG = Boolean.getBoolean("caxton.long");

  private Seeds() {}

  /** Returns the number of rounds for the current tier, or for the tier of a repeated seed. */
  public static int rounds(int byDefault, int inLongTier) {
    return LONG || Long.getLong("caxton.seed", FIXED) != FIXED ? inLongTier : byDefault;
  }

  /** Returns the seeds, and prints the command that repeats each. */
  public static long[] of(Class<?> test, int runs) {
    Long given = Long.getLong("caxton.seed");
    long first = LONG ? System.nanoTime() : FIXED;
    long[] seeds =
        given != null ? new long[] {given} : LongStream.range(first, first + runs).toArray();
    for (long seed : seeds) {
      System.out.println(rerun(test, seed));
    }
    return seeds;
  }

  /** Runs the test with each seed, and names the seed in a failure. */
  public static void each(Class<?> test, int runs, LongConsumer run) {
    for (long seed : of(test, runs)) {
      try {
        run.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(rerun(test, seed), e);
      }
    }
  }

  private static String rerun(Class<?> test, long seed) {
    return "To repeat: bin/test --only " + test.getSimpleName() + " -Dcaxton.seed=" + seed;
  }
}
