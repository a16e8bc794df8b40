package io.caxton.state.replica;

import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.table.IndexKey;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** One on-disk table in all fleets, with the wall-clock timers of its {@link RowKeys#DUE} index. */
public final class IndexedRows<V extends Message> {
  private final Replica replica;
  private final FleetTable<V> table;
  private final Function<V, String> id;
  private final StoredTimers<V> timers;

  public IndexedRows(Replica replica, FleetTable<V> table, Function<V, String> id) {
    this.replica = replica;
    this.table = table;
    this.id = id;
    timers = new StoredTimers<>(replica.deadlines().wall(), table, RowKeys.DUE);
  }

  /** Null if there is none, or no fleet. */
  public V get(Fleet fleet, String rowId) {
    return fleet == null ? null : fleet.table(table).get(rowId);
  }

  /** Null if no key has this prefix. */
  public V first(Fleet fleet, IndexKey prefix) {
    return fleet.table(table).first(prefix.build());
  }

  /** The rows whose keys have this prefix, in key order. Later writes do not affect the stream. */
  public Stream<V> scan(Fleet fleet, IndexKey prefix) {
    return fleet.table(table).scan(prefix.build());
  }

  public V put(Fleet fleet, V row) {
    replica.fleets().touch(fleet);
    replica.work().count(row.getSerializedSize());
    fleet.table(table).put(id.apply(row), row);
    timers.refresh(fleet);
    return row;
  }

  /** The same for a row that has no timer and whose id is known to be unused. */
  public V insert(Fleet fleet, V row) {
    replica.fleets().touch(fleet);
    replica.work().count(row.getSerializedSize());
    fleet.table(table).insert(id.apply(row), row);
    return row;
  }

  public void remove(Fleet fleet, V row) {
    replica.fleets().touch(fleet);
    replica.work().count(row.getSerializedSize());
    fleet.table(table).remove(id.apply(row));
    timers.refresh(fleet);
  }

  /** Must be called after a load if the table has timers. */
  public void rebuild(Fleet fleet) {
    timers.refresh(fleet);
  }

  /** Passes the row that was due first to be replaced or removed; false if none is due. */
  public boolean sweepFirst(BiConsumer<Fleet, V> handle) {
    return timers.sweepFirst(replica.progress().wallMillis(), handle);
  }
}
