package io.caxton.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.state.body.BodyRun;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.Limits;
import io.caxton.state.pack.PackSection;
import io.caxton.state.snapshot.SnapshotSink;
import io.caxton.state.snapshot.run.EntryBytes;
import io.caxton.state.view.Keys;
import io.caxton.state.view.Tables;
import io.caxton.v1.Outcome;
import io.caxton.v1.Session;
import io.caxton.v1.SnapshotManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes a state machine of a snapshot. Each row is put once; rows may come in any order of tables
 * and keys. One thread at a time.
 *
 * <p>Anything that cannot be is an IllegalStateException: the rows are not those of a snapshot.
 */
public final class StateLoader implements SnapshotSink {
  private static final Map<String, FleetTable<?>> FLEET_TABLES = new HashMap<>();

  static {
    FleetTable.ALL.forEach(table -> FLEET_TABLES.put(table.name(), table));
  }

  private final Stores stores;
  private final Map<String, String> names = new HashMap<>();
  private SnapshotManifest manifest = SnapshotManifest.getDefaultInstance();
  private StateMachine machine;
  // The fleet of the row before, and what its keys begin with.
  private Fleet lastFleet;

  private String lastName = "";
  private byte[] lastPrefix = {};

  public StateLoader(Limits limits) {
    this.stores = new Stores(limits);
  }

  @Override
  public void begin(SnapshotManifest begun) {
    manifest = begun;
  }

  @Override
  public void bodies(List<BodyRun> runs) {
    stores.replica.bodies().restoreRuns(runs);
  }

  @Override
  public void packs(List<PackSection> sections) throws IOException {
    for (PackSection section : sections) {
      Fleet fleet = stores.replica.fleets().add(section.fleet());
      String name = section.written().getTable();
      FleetTable<?> table = name.isEmpty() ? FleetTable.TASKS : FLEET_TABLES.get(name);
      if (table == null) {
        throw new IllegalStateException("the snapshot contains an unknown table: " + name);
      }
      fleet.table(table).load(section);
    }
  }

  @Override
  public void put(String table, EntryBytes entry) {
    put(
        table,
        entry.keyArray(),
        entry.keyFrom(),
        entry.keyTo(),
        entry.valueArray(),
        entry.valueFrom(),
        entry.valueTo());
  }

  @Override
  public void put(String table, byte[] key, byte[] value) {
    put(table, key, 0, key.length, value, 0, value.length);
  }

  private void put(
      String name, byte[] keys, int keyFrom, int keyTo, byte[] rows, int rowFrom, int rowTo) {
    try {
      FleetTable<?> table = FLEET_TABLES.get(name);
      if (table == null) {
        putOfSessions(
            name,
            Arrays.copyOfRange(keys, keyFrom, keyTo),
            Arrays.copyOfRange(rows, rowFrom, rowTo));
        return;
      }
      Fleet fleet = fleet(keys, keyFrom, keyTo);
      int idFrom = keyFrom + lastPrefix.length;

      String id = new String(keys, idFrom, keyTo - idFrom, StandardCharsets.UTF_8);
      fleet.load(table, id, rows, rowFrom, rowTo, this::name);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a snapshot row of table " + name + " cannot be read", e);
    }
  }

  private void putOfSessions(String table, byte[] key, byte[] row)
      throws InvalidProtocolBufferException {
    switch (table) {
      case Tables.SESSIONS -> stores.sessions.rows().load(Keys.id(key), Session.parseFrom(row));
      case Tables.OUTCOMES ->
          stores.sessions.outcomes().load(Keys.outcomeKey(key), Outcome.parseFrom(row));
      default ->
          throw new IllegalStateException("the snapshot contains an unknown table: " + table);
    }
  }

  /** Builds the indexes. Nothing may be put any more. */
  @Override
  public void finish() {
    stores.replica.progress().load(manifest.getHeader());
    machine = new StateMachine(stores);
    machine.rebuild();
    machine.scrubbed(manifest.getScrubbedPosition());
  }

  public SnapshotManifest manifest() {
    return manifest;
  }

  /** The loaded state, once the load has finished. */
  public StateMachine machine() {
    return machine;
  }

  private String name(String name) {
    if (name.equals(lastName)) {
      return lastName;
    }
    lastName = nameOf(name);
    return lastName;
  }

  private String nameOf(String name) {
    String known = names.putIfAbsent(name, name);
    return known == null ? name : known;
  }

  private Fleet fleet(byte[] array, int from, int to) {
    int length = lastPrefix.length;
    if (length == 0
        || to - from < length
        || !Arrays.equals(array, from, from + length, lastPrefix, 0, length)) {
      byte[] key = Arrays.copyOfRange(array, from, to);
      length = Keys.prefixLength(key);
      lastPrefix = Arrays.copyOf(key, length);
      lastFleet = stores.replica.fleets().add(Keys.fleet(key, length));
    }
    return lastFleet;
  }
}
