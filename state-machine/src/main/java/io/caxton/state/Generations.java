package io.caxton.state;

import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;

/** Makes the state of a backup that of a new cluster. */
public final class Generations {
  private Generations() {}

  /**
   * Ends every session, epoch, grant and watch. No command of the log: it is done once, and all
   * nodes of the new cluster start from a snapshot of the result.
   */
  public static void begin(StateMachine machine, long nowWallMillis) {
    Replica replica = machine.stores().replica;
    replica.progress().beginGeneration(nowWallMillis);
    replica.output().begin();
    new Rooms(machine.stores()).all().forEach(Room::restored);
    replica.drawConsequences();
    replica.feed().restart(machine.position());
  }
}
