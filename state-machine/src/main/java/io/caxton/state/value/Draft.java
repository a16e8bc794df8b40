package io.caxton.state.value;

import io.caxton.v1.FieldChange;
import io.caxton.v1.MergeRule;
import io.caxton.v1.SharedCell;
import io.caxton.v1.SharedValue;
import io.caxton.v1.SharedWrite;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * A value with changes that are not stored. This is the merge: the result depends on which calls
 * there are and on what each had seen, not on the order in which those came that did not see each
 * other.
 */
final class Draft {
  /** Of the heap, beside its texts. */
  static final int CELL_BYTES = 500;

  private final SharedValue row;
  private final Function<CellKey, SharedCell> stored;
  // Empty ones among them: these are gone.
  private final Map<CellKey, SharedCell> changed = new LinkedHashMap<>();
  private int entries;
  private long wallMillis;
  private long changedBytes;

  /**
   * @param stored null for a cell that is not there
   */
  Draft(SharedValue row, Function<CellKey, SharedCell> stored) {
    this.row = row;
    this.stored = stored;
    entries = row.getEntries();
    wallMillis = row.getWallMillis();
  }

  /** As it was declared and stored. */
  SharedValue before() {
    return row;
  }

  SharedValue after() {
    return row.toBuilder().setEntries(entries).setWallMillis(wallMillis).build();
  }

  int entries() {
    return entries;
  }

  /** In the order of their first change. */
  Map<CellKey, SharedCell> changed() {
    return changed;
  }

  /** About what {@link #changed} takes of the heap. */
  long changedBytes() {
    return changedBytes;
  }

  /** An empty one if there is none. */
  SharedCell cell(CellKey key) {
    SharedCell cell = changed.get(key);
    cell = cell != null ? cell : stored.apply(key);
    return cell != null ? cell : key.cell().build();
  }

  /**
   * @param index of the change in its call
   */
  void apply(FieldChange change, Stamp stamp, int index) {
    wallMillis = Math.max(wallMillis, stamp.write().getWallMillis());
    if (change.hasAdd()) {
      add(
          new CellKey(change.getField(), change.getKey(), MergeRule.MERGE_RULE_COUNTER, ""),
          change.getAdd());
      return;
    }
    // What the majority appends comes last, whatever the clocks of those who were apart said.
    long at = stamp.isApart() ? stamp.write().getWallMillis() : wallMillis;
    CellKey key = CellKey.of(change, () -> stamp.place(at, index));
    SharedCell before = cell(key);
    SharedCell.Builder after = before.toBuilder().clearWrites();
    for (SharedWrite write : before.getWritesList()) {
      if (!stamp.hasSeen(write)) {
        after.addWrites(write);
      }
    }
    switch (change.getChangeCase()) {
      case SET -> after.addWrites(stamp.write().toBuilder().setText(change.getSet()));
      case INSERT -> after.addWrites(stamp.write());
      case APPEND -> after.addWritesBuilder().setText(change.getAppend());
      default -> {}
    }
    put(key, before, after.build());
  }

  private void add(CellKey key, long amount) {
    SharedCell before = cell(key);
    // What the cell has besides is its key; copying that field by field takes longer.
    put(key, before, key.cell().setCount(before.getCount() + amount).build());
  }

  /** The call counts already by another try: who has seen this try has seen its write. */
  void repeat(FieldChange change, Stamp stamp) {
    if (!change.hasSet() && !change.hasInsert()) {
      return;
    }
    CellKey key = CellKey.of(change, () -> "");
    SharedCell before = cell(key);
    for (int i = 0; i < before.getWritesCount(); i++) {
      SharedWrite write = before.getWrites(i);
      if (stamp.repeats(write)) {
        put(
            key,
            before,
            before.toBuilder()
                .setWrites(i, write.toBuilder().addDots(stamp.write().getDots(0)))
                .build());
      }
    }
  }

  /** This write is all that the cell has. */
  void keep(CellKey key, SharedWrite write) {
    SharedCell before = cell(key);
    put(key, before, before.toBuilder().clearWrites().addWrites(write).build());
  }

  private void put(CellKey key, SharedCell before, SharedCell after) {
    entries += (CellKey.isEmpty(after) ? 0 : 1) - (CellKey.isEmpty(before) ? 0 : 1);
    SharedCell replaced = changed.put(key, after);
    changedBytes += replaced == null ? CELL_BYTES + key.key().length() : 0;
    if (key.kind() != MergeRule.MERGE_RULE_COUNTER) {
      changedBytes +=
          after.getSerializedSize() - (replaced == null ? 0 : replaced.getSerializedSize());
    }
  }
}
