package io.caxton.server.peer;

import io.caxton.state.snapshot.HeldSnapshot;
import io.caxton.state.snapshot.SnapshotStore;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Keeps the snapshots that other nodes fetch: under load one is replaced in seconds, and fetching
 * it may take minutes. They go when nobody has asked for a file for a while. Thread-safe.
 */
final class LentSnapshots {
  /** Two for each node that may fetch at a time; they hold on to disk. */
  private static final int LENT_MAX = 8;

  private final SnapshotStore store;
  private final Executor later;
  private final Deque<HeldSnapshot> lent = new ArrayDeque<>();
  private boolean asked;

  /**
   * @param later runs its task after longer than the fetching of one file takes
   */
  LentSnapshots(SnapshotStore store, Executor later) {
    this.store = store;
    this.later = later;
  }

  /** The manifest of the newest snapshot, which stays; empty if there is none just now. */
  synchronized Optional<Path> lendNewest() {
    Optional<HeldSnapshot> newest =
        store.newest().flatMap(one -> HeldSnapshot.at(store, one.getHeader().getPosition()));
    newest.ifPresent(this::keep);
    return newest.map(held -> store.file(held.manifest()));
  }

  /** Its snapshot stays: the first runs of a shipped manifest tell which one that is. */
  synchronized Optional<Path> run(String name) {
    if (lent.stream().noneMatch(held -> held.names(name))) {
      HeldSnapshot.naming(store, name).ifPresent(this::keep);
    }
    asked = true;
    return store.runFile(name);
  }

  private void keep(HeldSnapshot snapshot) {
    asked = !lent.isEmpty();
    if (lent.isEmpty()) {
      later.execute(this::look);
    }
    lent.addLast(snapshot);
    if (lent.size() > LENT_MAX) {
      lent.removeFirst().close();
    }
  }

  private synchronized void look() {
    if (asked) {
      asked = false;
      later.execute(this::look);
    } else {
      lent.forEach(HeldSnapshot::close);
      lent.clear();
    }
  }
}
