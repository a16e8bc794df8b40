package io.caxton.state;

import io.caxton.state.frame.Room;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Command;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import io.caxton.v1.RestoreTerms;

/** Makes the state of a backup, or of a rescued node, that of a new cluster. */
public final class Generations {
  private Generations() {}

  /**
   * Ends every session, epoch, grant and watch. No command of the log: it is done once, and all
   * nodes of the new cluster start from a snapshot of the result.
   */
  public static void begin(StateMachine machine, long nowWallMillis, RestoreTerms terms) {
    Progress progress = machine.stores().replica.progress();
    progress.raiseFeatureLevel(FeatureLevel.NEWEST);
    // The backup may itself have been taken while the effects of an earlier restore were in doubt.
    progress.restoreTerms(
        terms.toBuilder()
            .setBackupWallMillis(terms.getPaused() ? progress.wallMillis() : 0)
            .setUnknownEffects(
                terms.getUnknownEffects() || progress.restoreTerms().getUnknownEffects())
            .build());
    next(machine, nowWallMillis, "RestoreBackup");
  }

  /** The same as a record of the log, for a node that goes on without the others. */
  public static Record record(long nowWallMillis) {
    return Record.newBuilder()
        .setVersion(Progress.RECORD_VERSION)
        .setWallMillis(nowWallMillis)
        .addCommands(
            Command.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(FeatureLevel.NEWEST)))
        .setBeginsGeneration(true)
        .build();
  }

  /** After the commands of each record. */
  static void beginIfAsked(StateMachine machine, Record record) {
    if (record.getBeginsGeneration()) {
      next(machine, record.getWallMillis(), "RescueCluster");
    }
  }

  private static void next(StateMachine machine, long nowWallMillis, String action) {
    Replica replica = machine.stores().replica;
    long lastPosition = machine.position();
    replica.progress().beginGeneration(nowWallMillis);
    if (replica.progress().hasSafeguards()) {
      machine.stores().audit.recordRestore(action, lastPosition);
    }
    replica.output().begin();
    new Rooms(machine.stores()).all().forEach(Room::restored);
    replica.drawConsequences();
    replica.feed().restored(machine.position());
    replica.feed().restart(machine.position());
  }
}
