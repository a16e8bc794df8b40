package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.checker.Verdict.Answer;
import io.caxton.jepsen.run.Check;
import io.caxton.jepsen.run.RunResult;
import java.util.Set;

/**
 * Lets a test pass only on a valid Jepsen run. An inconclusive run is repeated; a failed run never
 * is.
 */
final class ConclusiveRun {
  private static final int RUNS_MAX = 2;

  /**
   * These checks are unknown when a fault never took effect, or when the machine was too slow to
   * keep a leader.
   */
  private static final Set<String> MAY_BE_INCONCLUSIVE = Set.of("nemesis", "calls");

  interface Runner {
    RunResult run(int number) throws InterruptedException;
  }

  private ConclusiveRun() {}

  /** Returns the valid run, or skips the test if every run was inconclusive. */
  static RunResult of(Runner runner) throws InterruptedException {
    for (int number = 1; ; number++) {
      RunResult result = runner.run(number);
      if (result.answer() == Answer.VALID) {
        return result;
      }
      assertThat(result.checks().stream().filter(ConclusiveRun::failed).map(Check::toString))
          .as("the failed checks of %s", result.config().again())
          .isEmpty();
      if (number == RUNS_MAX) {
        Needs.skip(RUNS_MAX + " runs were inconclusive. The last one was " + result.line());
      }
      System.out.println("Repeating a run that was " + result.line());
    }
  }

  private static boolean failed(Check check) {
    return switch (check.verdict().answer()) {
      case VALID -> false;
      case UNKNOWN -> !MAY_BE_INCONCLUSIVE.contains(check.name());
      case INVALID -> true;
    };
  }
}
