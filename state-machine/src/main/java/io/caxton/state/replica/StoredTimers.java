package io.caxton.state.replica;

import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.table.IndexKey;
import io.caxton.state.time.Timer;
import io.caxton.state.time.TimerHeap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Timers of one kind that are stored as {@link IndexKey#timer} keys of an on-disk table. Only each
 * fleet's earliest timer is on the heap.
 */
public final class StoredTimers<V extends Message> {
  /** The earliest timer of one fleet. */
  public static final class Earliest extends Timer {
    private final Fleet fleet;

    private Earliest(Fleet fleet) {
      this.fleet = fleet;
    }
  }

  private final TimerHeap<Earliest> heap;
  private final FleetTable<V> table;
  private final char tag;
  private final Map<Fleet, Earliest> byFleet = new HashMap<>();

  /**
   * @param heap a new heap from {@link Deadlines}
   */
  public StoredTimers(TimerHeap<Earliest> heap, FleetTable<V> table, char tag) {
    this.heap = heap;
    this.table = table;
    this.tag = tag;
  }

  /** Must be called after a load, and after a row with such a timer is written or removed. */
  public void refresh(Fleet fleet) {
    byte[] key = fleet.table(table).range(tag).firstKey();
    if (key != null) {
      heap.set(
          byFleet.computeIfAbsent(fleet, Earliest::new),
          IndexKey.numberFromEnd(key, 1),
          IndexKey.numberFromEnd(key, 0));
    } else if (byFleet.containsKey(fleet)) {
      heap.clear(byFleet.remove(fleet));
    }
  }

  /** Passes the earliest row that is due to the handler, and returns whether there was one. */
  public boolean sweepFirst(long now, BiConsumer<Fleet, V> handler) {
    if (!heap.isDue(now)) {
      return false;
    }
    Fleet fleet = heap.first().fleet;
    handler.accept(fleet, fleet.table(table).range(tag).first());
    return true;
  }
}
