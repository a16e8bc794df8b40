package io.caxton.state.view;

import io.caxton.state.body.FrozenBodies;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.snapshot.SnapshotSource;
import io.caxton.state.snapshot.SourceTable;
import io.caxton.v1.StateHeader;
import java.util.List;
import java.util.OptionalLong;

/** A frozen state as the snapshot writer takes it. */
record ViewSource(SnapshotView view, OptionalLong digest) implements SnapshotSource {
  @Override
  public StateHeader header() {
    return view.header();
  }

  @Override
  public OptionalLong changedSince() {
    return OptionalLong.of(view.changedSince());
  }

  @Override
  public List<SourceTable<?>> tables() {
    return List.copyOf(view.tables());
  }

  @Override
  public FrozenBodies bodies() {
    return view.bodies();
  }

  @Override
  public FrozenPacks packs() {
    return view.packs();
  }

  @Override
  public long scrubbedPosition() {
    return view.scrubbedPosition();
  }
}
