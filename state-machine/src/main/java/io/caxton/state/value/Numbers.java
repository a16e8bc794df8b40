package io.caxton.state.value;

import io.caxton.v1.StoredWriter;
import java.util.ArrayList;
import java.util.List;

/** The numbers of a writer's calls that count, as runs. */
final class Numbers {
  /** Each is written again at each call. */
  static final int GAPS_MAX = 10_000;

  private Numbers() {}

  /**
   * @param writer null if it is not known
   */
  static boolean has(StoredWriter writer, long number) {
    if (writer == null) {
      return false;
    }
    int run = runAtOrBelow(writer.getRunsList(), number);
    return run >= 0 && number <= writer.getRuns(run + 1);
  }

  /** Where the last run stands that begins at the number or below; -2 if none does. */
  private static int runAtOrBelow(List<Long> runs, long number) {
    int run = runs.size() - 2;
    while (run >= 0 && runs.get(run) > number) {
      run -= 2;
    }
    return run;
  }

  /** With a number that it does not have. */
  static StoredWriter.Builder with(StoredWriter writer, long number) {
    List<Long> runs = new ArrayList<>(writer.getRunsList());
    int at = runAtOrBelow(runs, number) + 2;
    runs.addAll(at, List.of(number, number));
    if (at + 2 < runs.size() && runs.get(at + 2) == number + 1) {
      runs.subList(at + 1, at + 3).clear();
    }
    if (at > 0 && runs.get(at - 1) == number - 1) {
      runs.subList(at - 1, at + 1).clear();
    }
    return writer.toBuilder().clearRuns().addAllRuns(runs);
  }
}
