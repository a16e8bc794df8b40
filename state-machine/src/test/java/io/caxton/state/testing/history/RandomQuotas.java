package io.caxton.state.testing.history;

import io.caxton.v1.Command;
import java.util.Random;

/** The part of a random history with quotas. */
final class RandomQuotas {
  private RandomQuotas() {}

  /** Stamps a size on the command, or occasionally replaces it with a change of a quota. */
  static void vary(Command.Builder command, Random random, RandomHistory history) {
    if (random.nextInt(80) == 0) {
      command
          .getSetQuotaBuilder()
          .setCall(history.call())
          .setFleet(history.fleet())
          .setWaitingTasks(random.nextInt(4) == 0 ? random.nextInt(12) : 0)
          .setStoredBytes(random.nextBoolean() ? 1_000_000 : 0);
    } else if (random.nextInt(10) == 0) {
      command.setStoredBytes(random.nextInt(3_000_000));
    }
  }
}
