package io.caxton.state.replica;

import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.time.Timer;
import io.caxton.state.time.TimerHeap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The rows of one table in all fleets: by id, sorted by a name, and due by the wall clock. */
public final class IndexedRows<V extends Message> {
  /** A row, and where it is. */
  public record Found<V>(Fleet fleet, V row) {}

  private static final class Entry<V> extends Timer {
    final Fleet fleet;
    final String id;
    V row;

    Entry(Fleet fleet, String id) {
      this.fleet = fleet;
      this.id = id;
    }
  }

  private final Replica replica;
  private final FleetTable<V> table;
  private final Function<V, String> id;
  private final Function<V, String> name;
  private final ToLongFunction<V> due;
  private final ToLongFunction<V> order;
  private final TimerHeap<Entry<V>> timers;
  private final Map<Fleet, NavigableMap<String, Entry<V>>> byName = new HashMap<>();

  /**
   * Rows that are never due.
   *
   * @param name of ASCII, unique; it stays the same while the row is there
   */
  public IndexedRows(
      Replica replica, FleetTable<V> table, Function<V, String> id, Function<V, String> name) {
    this(replica, table, id, name, row -> 0, row -> 0);
  }

  /**
   * @param due 0 for never
   * @param order unique: decides between rows that are due at once
   */
  public IndexedRows(
      Replica replica,
      FleetTable<V> table,
      Function<V, String> id,
      Function<V, String> name,
      ToLongFunction<V> due,
      ToLongFunction<V> order) {
    this.replica = replica;
    this.table = table;
    this.id = id;
    this.name = name;
    this.due = due;
    this.order = order;
    timers = replica.deadlines().wall();
  }

  /** Null if there is none, or no fleet. */
  public V get(Fleet fleet, String rowId) {
    return fleet == null ? null : fleet.rows(table).get(rowId);
  }

  /** Null if there is none. */
  public V named(Fleet fleet, String rowName) {
    Entry<V> entry = names(fleet).get(rowName);
    return entry == null ? null : entry.row;
  }

  /** Those whose names begin so, in their order; to be collected before any is changed. */
  public Stream<V> below(Fleet fleet, String prefix) {
    // The view's own stream would count its entries first.
    Iterator<Entry<V>> entries =
        names(fleet).subMap(prefix, prefix + Character.MAX_VALUE).values().iterator();
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(entries, Spliterator.ORDERED), false)
        .map(entry -> entry.row);
  }

  private NavigableMap<String, Entry<V>> names(Fleet fleet) {
    return byName.getOrDefault(fleet, Collections.emptyNavigableMap());
  }

  public V put(Fleet fleet, V row) {
    replica.fleets().touch(fleet);
    fleet.rows(table).put(index(fleet, row).id, row);
    return row;
  }

  public void remove(Fleet fleet, V row) {
    replica.fleets().touch(fleet);
    Entry<V> entry = names(fleet).remove(name.apply(row));
    timers.clear(entry);
    fleet.rows(table).remove(entry.id);
    if (names(fleet).isEmpty()) {
      byName.remove(fleet);
    }
  }

  /** After a load. */
  public void rebuild(Fleet fleet) {
    fleet.rows(table).rows().values().forEach(row -> index(fleet, row));
  }

  private Entry<V> index(Fleet fleet, V row) {
    Entry<V> entry =
        byName
            .computeIfAbsent(fleet, unseen -> new TreeMap<>())
            .computeIfAbsent(name.apply(row), unseen -> new Entry<>(fleet, id.apply(row)));
    entry.row = row;
    long at = due.applyAsLong(row);
    if (at == 0) {
      timers.clear(entry);
    } else {
      timers.set(entry, at, order.applyAsLong(row));
    }
    return entry;
  }

  /** Hands over the row that was due first, to be put anew or removed; false if none is due. */
  public boolean sweepFirst(BiConsumer<Fleet, V> handle) {
    if (!timers.isDue(replica.progress().wallMillis())) {
      return false;
    }
    Entry<V> first = timers.first();
    handle.accept(first.fleet, first.row);
    return true;
  }
}
