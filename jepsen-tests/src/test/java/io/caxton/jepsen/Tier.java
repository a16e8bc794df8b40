package io.caxton.jepsen;

import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.TestInfo;

/** Seeds and rounds: fixed and few by default, fresh and many under {@code bin/test --long}. */
public final class Tier {
  public static final boolean LONG = Boolean.getBoolean("caxton.long");

  private Tier() {}

  /** Chooses the seed for {@code Class#method} and prints the command that repeats the test. */
  public static long seed(String test) {
    long seed =
        Long.getLong("caxton.seed", LONG ? ThreadLocalRandom.current().nextLong(1L << 40) : 1);
    Integer rounds = Integer.getInteger("caxton.rounds");
    System.out.printf(
        "To repeat: bin/test --only '%s' -Dcaxton.seed=%d%s%s%n",
        test,
        seed,
        LONG ? " -Dcaxton.long=true" : "",
        rounds == null ? "" : " -Dcaxton.rounds=" + rounds);
    return seed;
  }

  public static long seed(TestInfo test) {
    return seed(
        test.getTestClass().orElseThrow().getSimpleName()
            + "#"
            + test.getTestMethod().orElseThrow().getName());
  }

  static int rounds(int inLongTier) {
    return Integer.getInteger("caxton.rounds", LONG ? inLongTier : 1);
  }
}
