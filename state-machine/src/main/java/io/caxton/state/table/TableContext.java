package io.caxton.state.table;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import java.util.function.IntSupplier;

/** What all on-disk tables of one replica share. */
public final class TableContext {
  final Limits limits;
  private final IntSupplier featureLevel;
  long unsavedBytes;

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

  boolean hasPacks() {
    return featureLevel.getAsInt() >= FeatureLevel.PACKS;
  }
}
