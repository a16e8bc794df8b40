package io.caxton.state.value;

import io.caxton.state.conflict.ConflictStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Refusal;
import io.caxton.v1.SharedCell;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.SharedValue;
import io.caxton.v1.SharedWrite;
import io.caxton.v1.ValueChange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The shared values of all fleets. A command changes drafts, which are stored once, at its end. */
public final class ValueStore {
  /** Of the entries that a watch is told. */
  private static final int TOLD_BYTES_MAX = 256 << 10;

  private static final int TOLD_ENTRIES_MAX = 200;

  private final Replica replica;
  private final Writers writers;
  private final FieldConflicts conflicts;
  private final Map<Fleet, Drafts> drafts = new LinkedHashMap<>();

  public ValueStore(Replica replica, ConflictStore conflicts) {
    this.replica = replica;
    this.conflicts = new FieldConflicts(conflicts);
    writers = new Writers(replica);
  }

  public Writers writers() {
    return writers;
  }

  private Drafts drafts(Fleet fleet) {
    if (drafts.isEmpty()) {
      replica.afterwards(this::flush);
    }
    return drafts.computeIfAbsent(
        fleet,
        unseen ->
            new Drafts(
                fleet.name(),
                fleet.rows(FleetTable.VALUES)::get,
                value -> key -> Slots.of(fleet).get(value.getName(), key)));
  }

  /** Empty if the updates fit their values. */
  public Optional<Refusal> check(Fleet fleet, List<SharedUpdate> updates) {
    return updates.isEmpty() ? Optional.empty() : drafts(fleet).check(updates);
  }

  /** Whether they fit or not. */
  public void apply(Fleet fleet, List<SharedUpdate> updates, Stamp stamp) {
    if (!updates.isEmpty()) {
      drafts(fleet).apply(updates, stamp);
    }
  }

  /** Of a call that was kept apart, and counts already by another try. */
  public void repeat(Fleet fleet, List<SharedUpdate> updates, Stamp stamp) {
    drafts(fleet).repeat(updates, stamp);
  }

  /** Of a field without a rule only this write stays. */
  public void decide(Fleet fleet, String name, String field, SharedWrite write) {
    drafts(fleet).of(name).keep(CellKey.plain(field), write);
  }

  /** Stores the drafts and raises their conflicts; else that is done when the command ends. */
  public void flush() {
    drafts.forEach((fleet, changed) -> changed.all().forEach(draft -> store(fleet, draft)));
    drafts.clear();
  }

  private void store(Fleet fleet, Draft draft) {
    if (draft.changed().isEmpty()) {
      return;
    }
    replica.fleets().touch(fleet);
    List.copyOf(draft.changed().keySet()).forEach(key -> conflicts.look(fleet, draft, key));
    SharedValue value =
        draft.after().toBuilder().setRevision(replica.progress().position()).build();
    fleet.rows(FleetTable.VALUES).put(value.getName(), value);
    Slots slots = Slots.of(fleet);
    draft.changed().forEach((key, cell) -> slots.put(value.getName(), key, cell));
    replica.feed().add(fleet.name(), told(value, draft.changed().values()));
  }

  private static ValueChange told(SharedValue value, Collection<SharedCell> cells) {
    ValueChange.Builder told = ValueChange.newBuilder().setValue(value);
    if (cells.size() <= TOLD_ENTRIES_MAX) {
      cells.forEach(cell -> told.addEntries(Rules.entry(value, cell)));
    }
    ValueChange whole = told.build();
    return whole.getEntriesCount() > 0 && whole.getSerializedSize() <= TOLD_BYTES_MAX
        ? whole
        : told.clearEntries().setTooMany(true).build();
  }
}
