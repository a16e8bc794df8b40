package io.caxton.state.pack;

import io.caxton.v1.PackedSection;
import io.caxton.v1.SnapshotPack;
import io.caxton.v1.SnapshotRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * All packed rows of a frozen state: those that stay in their files, and those for the next one.
 * Filled by the apply thread, then read by the snapshot writer.
 */
public final class FrozenPacks {
  private final String table;
  private final Supplier<RowOrder> order;
  private final Map<SnapshotRun, SnapshotPack.Builder> kept = new LinkedHashMap<>();
  private final List<PackPart> parts = new ArrayList<>();
  private final Map<SnapshotRun, Long> live = new HashMap<>();

  /**
   * @param table whose rows they are
   * @param order makes one that knows the rows
   */
  public FrozenPacks(String table, Supplier<RowOrder> order) {
    this.table = table;
    this.order = order;
  }

  /** Of a state whose packed rows are in its tables. */
  public static FrozenPacks none() {
    return new FrozenPacks("", null);
  }

  /** Whether packed rows are here and not in the tables. */
  public boolean areApart() {
    return order != null;
  }

  /** So many rows of the file are still there, in one of its sections. */
  public void count(SnapshotRun run, int rows) {
    live.merge(run, (long) rows, Long::sum);
  }

  long live(SnapshotRun run) {
    return live.get(run);
  }

  public void keep(SnapshotRun run, PackedSection section) {
    kept.computeIfAbsent(run, unseen -> SnapshotPack.newBuilder().setRun(run)).addSections(section);
  }

  public void add(PackPart part) {
    parts.add(part);
  }

  /** Files that are there, with what of them is in the state. */
  public List<SnapshotPack> kept() {
    return kept.values().stream().map(SnapshotPack.Builder::build).toList();
  }

  /** What the next file gets, a section for each. */
  public List<PackPart> parts() {
    return parts;
  }

  public String table() {
    return table;
  }

  public RowOrder order() {
    return order.get();
  }
}
