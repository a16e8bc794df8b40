package io.caxton.state;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Sweep;
import java.util.List;

/** Goes through the rooms for what happens without a call. */
final class Upkeep {
  private final Replica replica;
  private final List<Room> rooms;

  Upkeep(Replica replica, List<Room> rooms) {
    this.replica = replica;
    this.rooms = rooms;
  }

  /** Builds everything that is derived from loaded rows. */
  void rebuild() {
    for (Fleet fleet : replica.fleets().all()) {
      rooms.forEach(room -> room.rebuild(fleet));
      replica.backlog().rebuild(fleet);
      replica.fleets().touch(fleet);
    }
  }

  /**
   * Ends what is due at the record's tick and wall time, then forgets what nothing needs. What was
   * renewed or finished meanwhile is not due any more.
   *
   * @return how many things, at most as many as the sweep allows
   */
  int sweep(Sweep sweep) {
    int items = 0;
    while (items < sweep.getItemsMax()
        && !replica.work().isReached()
        && (sweepFirst() || replica.backlog().sweepFirst() || forgetFirst(sweep))) {
      items++;
    }
    return items;
  }

  void safeguardsBegan() {
    for (Fleet fleet : replica.fleets().all()) {
      rooms.forEach(room -> room.safeguardsBegan(fleet));
    }
  }

  private boolean sweepFirst() {
    for (Room room : rooms) {
      if (room.sweepFirst()) {
        return true;
      }
    }
    return false;
  }

  private boolean forgetFirst(Sweep sweep) {
    for (Fleet fleet : replica.fleets().all()) {
      for (Room room : rooms) {
        if (room.forgetFirst(fleet, sweep)) {
          return true;
        }
      }
    }
    return false;
  }

  /** The tick at which this sweep has something to forget, or {@link TimerHeap#NEVER}. */
  long nextForgetTick(Sweep sweep) {
    long next = TimerHeap.NEVER;
    for (Fleet fleet : replica.fleets().all()) {
      for (Room room : rooms) {
        next = Math.min(next, room.nextForgetTick(fleet, sweep));
      }
    }
    return next;
  }
}
