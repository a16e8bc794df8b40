package io.caxton.state.pack;

import io.caxton.v1.SnapshotPack;
import io.caxton.v1.SnapshotRun;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The on-disk tables as a snapshot sees them.
 *
 * @param segments the rows that are already in files
 * @param parts the rows that the snapshot has to write
 * @param compacted files that compaction has added since the last durable snapshot
 * @param legacy whether releases without secondary indexes must be able to read the snapshot
 */
public record FrozenPacks(
    List<SegmentView> segments, List<PackPart> parts, List<SnapshotRun> compacted, boolean legacy) {
  public static FrozenPacks none() {
    return new FrozenPacks(List.of(), List.of(), List.of(), true);
  }

  public List<SnapshotRun> files() {
    return segments.stream().map(SegmentView::file).distinct().toList();
  }

  /** The manifest's entries for the existing files. */
  public List<SnapshotPack> kept() {
    Map<SnapshotRun, SnapshotPack.Builder> kept = new LinkedHashMap<>();
    for (SegmentView segment : segments) {
      kept.computeIfAbsent(segment.file(), run -> SnapshotPack.newBuilder().setRun(run))
          .addSections(segment.toSection(legacy));
    }
    return kept.values().stream().map(SnapshotPack.Builder::build).toList();
  }
}
