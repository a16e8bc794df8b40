package io.caxton.state.pack;

import io.caxton.v1.PackedGroup;
import java.util.Optional;
import java.util.OptionalInt;

/** The rows of one queue and kind in a section, by rising order. Any thread. */
public final class PackGroup {
  private final PackFile file;
  private final PackedGroup group;

  private final long rowsAt;
  private final Optional<KeyFilter> terms;

  PackGroup(PackFile file, PackedGroup group) {
    this.file = file;
    this.group = group;
    this.rowsAt = group.getAt() + 2L * group.getTasks() * Long.BYTES;
    terms =
        Optional.of(group.getSearch())
            .filter(search -> search.getFilterBlocks() > 0)
            .map(search -> KeyFilter.read(file, search.getFilterAt(), search.getFilterBlocks()));
  }

  public String queue() {
    return group.getQueue();
  }

  public int kind() {
    return group.getKind();
  }

  /** Those that were written. */
  public int size() {
    return group.getTasks();
  }

  // Of all that were written.

  public long submittedPositionMin() {
    return group.getSubmittedPositionMin();
  }

  public long submittedPositionMax() {
    return group.getSubmittedPositionMax();
  }

  public long submittedWallMillisMin() {
    return group.getSubmittedWallMillisMin();
  }

  public long submittedWallMillisMax() {
    return group.getSubmittedWallMillisMax();
  }

  /** Its number, if all have the same one. */
  public OptionalInt onlyState() {
    return Integer.bitCount(group.getStates()) == 1
        ? OptionalInt.of(Integer.numberOfTrailingZeros(group.getStates()))
        : OptionalInt.empty();
  }

  public boolean mayHaveState(int number) {
    return group.getStates() == 0 || (group.getStates() & 1 << number) != 0;
  }

  boolean mayHaveTerm(long term) {
    return !group.hasSearch()
        || (terms.isPresent() && terms.get().mayHave(GroupSearch.filterKey(term)));
  }

  public GroupSearch search() {
    return new GroupSearch(file, group, this);
  }

  public long order(int index) {
    return file.longAt(group.getAt() + (long) index * Long.BYTES);
  }

  public int row(int index) {
    return file.intAt(rowsAt + (long) index * Integer.BYTES);
  }

  /** How many are there still. */
  int live(RowMarks.Frozen gone, boolean someHaveGone) {
    if (!someHaveGone) {
      return size();
    }
    int live = 0;
    for (int i = 0; i < size(); i++) {
      live += gone.has(row(i)) ? 0 : 1;
    }
    return live;
  }
}
