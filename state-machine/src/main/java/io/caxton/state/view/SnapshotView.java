package io.caxton.state.view;

import io.caxton.state.body.BodyRun;
import io.caxton.state.body.BodyStore;
import io.caxton.state.body.FrozenBodies;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.snapshot.SnapshotSource;
import io.caxton.v1.StateHeader;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A frozen state with what changed since the snapshot freeze before, or since load or birth;
 * immutable, any thread. It is loaded again from all rows of one snapshot, merged with the changes
 * of those after it.
 */
public final class SnapshotView {
  private final State state;
  private final Changes changes;
  private final long changedSince;
  private final List<FrozenTable<?>> tables;
  private final BodyStore bodyStore;
  private final FrozenBodies bodies;
  private final FrozenPacks packs;
  private final long scrubbedPosition;

  public SnapshotView(
      State state,
      Changes changes,
      long changedSince,
      BodyStore bodyStore,
      FrozenPacks packs,
      long scrubbedPosition) {
    this.scrubbedPosition = scrubbedPosition;
    this.state = state;
    this.packs = packs;
    this.changes = changes;
    this.changedSince = changedSince;
    this.tables = Tables.ofSnapshot(state, changes);
    this.bodyStore = bodyStore;
    this.bodies = bodyStore.freeze();
  }

  public State state() {
    return state;
  }

  public StateHeader header() {
    return state.header();
  }

  /** The position of the snapshot freeze before, or of the load; 0 for a new state. */
  public long changedSince() {
    return changedSince;
  }

  public FrozenBodies bodies() {
    return bodies;
  }

  /** Packed rows; none of them is in the tables. */
  public FrozenPacks packs() {
    return packs;
  }

  /**
   * The snapshot is durable, and this run has the bodies that only the memory had, if any: they
   * leave it. Once.
   */
  public void bodiesDurable(Optional<BodyRun> run) {
    bodyStore.durable(bodies, run);
  }

  /** For the snapshot writer. */
  public SnapshotSource source() {
    return new ViewSource(this, OptionalLong.empty());
  }

  /** The same with the digest, which takes as long as reading everything. */
  public SnapshotSource sourceWithDigest() {
    return new ViewSource(this, OptionalLong.of(state.digest()));
  }

  List<FrozenTable<?>> tables() {
    return tables;
  }

  public Changes changes() {
    return changes;
  }

  long scrubbedPosition() {
    return scrubbedPosition;
  }
}
