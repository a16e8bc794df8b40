package io.caxton.server.engine;

import io.caxton.state.StateMachine;
import io.caxton.state.body.BodyRun;
import io.caxton.state.pack.PackPart;
import io.caxton.v1.SnapshotRun;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The files of one state that a scrub has yet to rewrite. They are chosen once and between two
 * compactions, so that later deletions cannot prolong the scrub. Needs the state lock.
 */
final class ScrubPlan {
  private final StateMachine state;
  private final Set<SnapshotRun> packs = new LinkedHashSet<>();
  private final Set<SnapshotRun> bodies = new HashSet<>();
  private long position;

  ScrubPlan(StateMachine state) {
    this.state = state;
  }

  /** Starts or completes a scrub if it can, and returns the size of the files that remain. */
  long update() {
    if (position <= state.scrubbedPosition()) {
      if (state.flushedScrubPosition() <= state.scrubbedPosition()) {
        return 0;
      }
      position = state.flushedScrubPosition();
      packs.addAll(state.filesWithDeletedRows());
      bodies.addAll(bodyFiles());
    }
    // Whatever compaction has replaced a file since then has copied only live data.
    packs.retainAll(new HashSet<>(state.tableFiles()));
    bodies.retainAll(bodyFiles());
    if (packs.isEmpty() && bodies.isEmpty()) {
      state.scrubbed(position);
    }
    return bytes(packs) + bytes(bodies);
  }

  /** The rewrite of the first remaining pack that fits; empty if there is none. */
  List<PackPart> nextPack(long bytesMax) {
    return packs.stream()
        .map(file -> state.planRewrite(file, bytesMax))
        .filter(parts -> !parts.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** The size of the body files that remain. */
  long bodyBytes() {
    return bytes(bodies);
  }

  /** A file without deleted bodies keeps its name, so {@link #update} cannot notice its rewrite. */
  void bodiesRewritten() {
    bodies.clear();
  }

  private List<SnapshotRun> bodyFiles() {
    return state.freezeBodyRuns().runs().stream().map(BodyRun::run).toList();
  }

  private static long bytes(Set<SnapshotRun> files) {
    return files.stream().mapToLong(SnapshotRun::getLengthBytes).sum();
  }
}
