package io.caxton.state.snapshot;

import io.caxton.state.body.BodyRun;
import io.caxton.state.body.FrozenBodies;
import io.caxton.state.snapshot.run.RunLayout;
import java.util.List;

/**
 * Which runs of bodies to make one: the newest that together are at least as large as the one
 * before them, so that a body is rewritten only when what it lies in doubles; or all of them when
 * less than half is wanted still.
 */
final class BodyMergePlan {
  /** Fewer are read as fast as one. */
  static final int RUNS_MIN = 4;

  /** More would make every reading look in too many places. */
  static final int RUNS_MAX = 16;

  private BodyMergePlan() {}

  /** Neighbours, up to the newest; empty if there is nothing to do. */
  static List<BodyRun> due(FrozenBodies bodies) {
    List<BodyRun> runs = bodies.runs();
    if (!runs.isEmpty() && isMostlyDeleted(runs, bodies.liveBytes())) {
      return runs;
    }
    for (int first = 0; first <= runs.size() - RUNS_MIN; first++) {
      if (bytes(runs.subList(first + 1, runs.size())) >= bytes(runs.subList(first, first + 1))) {
        return runs.subList(first, runs.size());
      }
    }
    return runs.size() > RUNS_MAX ? runs.subList(runs.size() / 2, runs.size()) : List.of();
  }

  /** The last page of each file may be mostly padding, which does not count as deleted. */
  private static boolean isMostlyDeleted(List<BodyRun> runs, long liveBytes) {
    long padding = (long) runs.size() * RunLayout.STANDARD.pageBytes();
    return liveBytes == 0 || liveBytes < (bytes(runs) - padding) / 2;
  }

  static long bytes(List<BodyRun> runs) {
    return runs.stream().mapToLong(run -> run.run().getLengthBytes()).sum();
  }
}
