package io.caxton.server.peer;

import io.caxton.state.StateMachine;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.v1.Command;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.Record;
import io.caxton.v1.SnapshotManifest;
import java.io.IOException;

/** Snapshots of a state with one row, so that each has a run. */
final class SmallSnapshots {
  private SmallSnapshots() {}

  static SnapshotManifest write(SnapshotStore store, long index)
      throws IOException, InterruptedException {
    StateMachine state = new StateMachine(Limits.BUILT_IN);
    state.apply(
        Record.newBuilder()
            .setVersion(1)
            .addCommands(
                Command.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()))
            .build(),
        (number, result) -> {});
    return store.write(state.freezeForSnapshot().source(), 1, index, Pacer.UNLIMITED);
  }
}
