package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import java.util.Optional;
import java.util.function.IntSupplier;

/** What all on-disk tables of one replica share. */
public final class TableContext {
  private static final int SPILLED_BYTES_MIN = 2 << 10;

  final Limits limits;
  private final IntSupplier featureLevel;
  long unsavedBytes;
  private Optional<RowSpill> spill = Optional.empty();

  public TableContext(Limits limits, IntSupplier featureLevel) {
    this.limits = limits;
    this.featureLevel = featureLevel;
  }

  /** The heap that the next snapshot frees by writing rows to a file. */
  public long unsavedBytes() {
    return unsavedBytes;
  }

  /** Whether a member may still run a release that has no secondary indexes on disk. */
  public boolean isLegacy() {
    return featureLevel.getAsInt() < FeatureLevel.TABLES;
  }

  public void spillTo(RowSpill target) {
    spill = Optional.of(target);
  }

  /** A spilled row still counts as unsaved, so that snapshots and admission control catch up. */
  <V extends MessageLite> MemoryRow<V> spillIfFull(MemoryRow<V> row) {
    if (row.length() < SPILLED_BYTES_MIN
        || spill.isEmpty()
        || !spill.get().isNeeded(unsavedBytes)) {
      return row;
    }
    return spill.get().write(row.bytes().array()).map(row::spilled).orElse(row);
  }

  boolean hasPacks() {
    return featureLevel.getAsInt() >= FeatureLevel.PACKS;
  }
}
