package io.caxton.state.value;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetPart;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.table.Table;
import io.caxton.v1.SharedCell;
import io.caxton.v1.SharedValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Where the cells of a fleet's values are. Those of one value have the slots from 0 on without a
 * gap, so a frozen state finds them without an index.
 */
final class Slots implements FleetPart {
  private static final FleetPart.Key<Slots> KEY = new FleetPart.Key<>(Slots::new);

  /** With its row, which is asked for more often than it changes its slot. */
  private static final class Slot {
    final String id;
    SharedCell cell;

    Slot(String id, SharedCell cell) {
      this.id = id;
      this.cell = cell;
    }
  }

  private final Table<String, SharedCell> cells;
  private final Map<String, Map<CellKey, Slot>> byValue = new HashMap<>();

  private Slots(Fleet fleet) {
    cells = fleet.rows(FleetTable.CELLS);
  }

  static Slots of(Fleet fleet) {
    return fleet.part(KEY);
  }

  private static String id(String name, int slot) {
    return name + '#' + slot;
  }

  /** The value's, by slot. */
  static List<SharedCell> all(Map<String, SharedCell> rows, SharedValue value) {
    return IntStream.range(0, value.getEntries())
        .mapToObj(slot -> rows.get(id(value.getName(), slot)))
        .toList();
  }

  /** After a load. */
  void rebuild(SharedValue value) {
    Map<CellKey, Slot> slots = new HashMap<>();
    all(cells.rows(), value)
        .forEach(
            cell -> slots.put(CellKey.of(cell), new Slot(id(value.getName(), slots.size()), cell)));
    byValue.put(value.getName(), slots);
  }

  /** Null if it is not there. */
  SharedCell get(String name, CellKey key) {
    Slot slot = byValue.getOrDefault(name, Map.of()).get(key);
    return slot == null ? null : slot.cell;
  }

  /** An empty one goes, and the last takes its slot. */
  void put(String name, CellKey key, SharedCell cell) {
    Map<CellKey, Slot> slots = byValue.computeIfAbsent(name, unseen -> new HashMap<>());
    if (!CellKey.isEmpty(cell)) {
      fill(slots.computeIfAbsent(key, unseen -> new Slot(id(name, slots.size()), cell)), cell);
      return;
    }
    Slot freed = slots.remove(key);
    if (freed != null) {
      String lastId = id(name, slots.size());
      SharedCell last = cells.remove(lastId);
      if (!freed.id.equals(lastId)) {
        slots.put(CellKey.of(last), freed);
        fill(freed, last);
      }
    }
  }

  private void fill(Slot slot, SharedCell cell) {
    slot.cell = cell;
    cells.put(slot.id, cell);
  }

  void removeAll(SharedValue value) {
    IntStream.range(0, value.getEntries()).forEach(slot -> cells.remove(id(value.getName(), slot)));
    byValue.remove(value.getName());
  }
}
