package io.caxton.state;

import io.caxton.state.limit.Limits;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.view.SnapshotView;
import io.caxton.v1.SnapshotManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** Snapshots of one replica on disk, each a difference to the one before. */
final class SnapshotChain {
  private final SnapshotStore store;
  private final Limits limits;
  private long index;
  private int tableCompactions;
  // A compaction that is written, and installed only after more records.
  private Runnable installCompaction = () -> {};

  SnapshotChain(Path directory, Limits limits) {
    this.limits = limits;
    try {
      store = SnapshotStore.open(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Takes a snapshot; sometimes it fails, sometimes the machine starts from it. */
  StateMachine next(StateMachine machine, Random random) {
    installCompaction.run();
    installCompaction = () -> {};
    SnapshotView view = machine.freezeForSnapshot();
    if (random.nextInt(4) == 0) {
      machine.snapshotFailed(view);
      return machine;
    }
    try {
      SnapshotManifest manifest = store.write(view.source(), 1, ++index, Pacer.UNLIMITED);
      view.bodiesDurable(store.newBodies(manifest, view.bodies()));
      machine.packed(view, store.newSections(manifest, view.packs()));
      store.retain(2);
      if (random.nextBoolean()) {
        return load();
      }
      List<PackPart> plan = machine.planCompaction(Long.MAX_VALUE);
      if (!plan.isEmpty()) {
        List<PackSection> sections = store.compact(plan, Pacer.UNLIMITED);
        installCompaction = () -> machine.compacted(plan, sections);
        tableCompactions += view.packs().legacy() ? 0 : 1;
      }
      return machine;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Takes a snapshot and starts from it. */
  StateMachine restart(StateMachine machine) {
    try {
      store.write(machine.freezeForSnapshot().source(), 1, ++index, Pacer.UNLIMITED);
      return load();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The number of compactions at feature level 9 or higher. */
  int tableCompactions() {
    return tableCompactions;
  }

  private StateMachine load() throws IOException {
    return store.loadNewestWhole(() -> new StateLoader(limits)).newest().orElseThrow().machine();
  }
}
