package io.caxton.state.view;

import com.google.protobuf.Message;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.table.ChangedKeys;
import io.caxton.state.table.TableView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The tables of a frozen state: those of sessions, and those that every fleet has. */
public final class Tables {
  public static final String SESSIONS = "sessions";
  public static final String OUTCOMES = "outcomes";

  private Tables() {}

  static List<FrozenTable<?>> of(State state) {
    return of(state, Optional.empty(), false);
  }

  /**
   * With what changed, also of fleets that are empty by now. Rows that are stored in packs are left
   * out.
   */
  static List<FrozenTable<?>> ofSnapshot(State state, Changes changes) {
    return of(state, Optional.of(changes), true);
  }

  private static List<FrozenTable<?>> of(
      State state, Optional<Changes> changes, boolean packedApart) {
    List<FrozenTable<?>> tables = new ArrayList<>();
    tables.add(
        new FrozenTable<>(
            SESSIONS,
            state.sessionRows(),
            changes.map(Changes::sessions),
            Comparator.comparing((Long id) -> id, Long::compareUnsigned),
            Keys::of));
    tables.add(
        new FrozenTable<>(
            OUTCOMES,
            state.outcomeRows(),
            changes.map(Changes::outcomes),
            Comparator.comparing(OutcomeKey::sessionId, Long::compareUnsigned)
                .thenComparing(OutcomeKey::sequence, Long::compareUnsigned),
            Keys::of));
    List<String> fleets =
        changes.map(all -> List.copyOf(all.fleets().keySet())).orElseGet(state::storedFleets);
    for (String fleet : fleets) {
      Optional<List<ChangedKeys<String>>> changed = changes.map(all -> all.fleets().get(fleet));
      byte[] prefix = Keys.prefix(fleet);
      for (FleetTable<?> table : FleetTable.ALL) {
        tables.add(ofFleet(state.fleet(fleet), prefix, table, changed.map(table::in), packedApart));
      }
    }
    return tables;
  }

  private static <V extends Message> FrozenTable<String> ofFleet(
      FleetView fleet,
      byte[] prefix,
      FleetTable<V> table,
      Optional<ChangedKeys<String>> changed,
      boolean packedApart) {
    Map<String, V> rows = fleet.rows(table);
    return new FrozenTable<>(
        table.name(),
        packedApart && rows instanceof TableView<V> onDisk ? onDisk.resident() : rows,
        changed,
        Keys::compareIds,
        id -> Keys.of(prefix, id));
  }
}
