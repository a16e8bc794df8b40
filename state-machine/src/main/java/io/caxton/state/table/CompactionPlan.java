package io.caxton.state.table;

import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.SegmentView;
import io.caxton.v1.SnapshotRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the segments to rewrite. Merging segments of similar size keeps their number logarithmic
 * up to the largest segment size, and rewriting mostly deleted files reclaims disk space.
 */
public final class CompactionPlan {
  /** Writing a segment needs 14 bytes of heap for each row. */
  private static final int SEGMENT_ROWS_MAX = 1 << 22;

  /** The older format also sorts each queue's rows on the heap. */
  private static final int LEGACY_ROWS_MAX = 1 << 20;

  private static final long SEGMENT_BYTES_MAX = 2L << 30;
  private static final int MERGE_INPUTS_MIN = 6;

  /** A merge rewrites a row only if its segment grows by this factor. */
  private static final int GROWTH_MIN = 4;

  /** Segments below this share of the largest size are all cheap to rewrite. */
  private static final double WEIGHT_MIN = 1e-5;

  /** A file or segment is rewritten when less than this share of it is live. */
  private static final double LIVE_SHARE_MIN = 0.3;

  /** A file is padded to whole pages, which rewriting it does not reclaim. */
  private static final int PADDING_BYTES_MAX = 9 << 10;

  private static final long SMALL_FILE_BYTES = 4 << 20;
  private static final int SMALL_FILES_MAX = 32;

  private final int rowsMax;
  private final Set<SnapshotRun> filesToEmpty = new HashSet<>();
  private long bytesLeft;

  private CompactionPlan(boolean legacy, long bytesMax) {
    rowsMax = legacy ? LEGACY_ROWS_MAX : SEGMENT_ROWS_MAX;
    bytesLeft = Math.min(bytesMax, SEGMENT_BYTES_MAX);
  }

  /**
   * The sections of the next compacted file; empty if nothing is worth rewriting.
   *
   * @param bytesMax the disk space that the file may take
   */
  public static List<PackPart> of(List<TableLayers<?>> tables, boolean legacy, long bytesMax) {
    CompactionPlan plan = new CompactionPlan(legacy, bytesMax);
    plan.chooseFiles(tables);
    List<PackPart> parts = new ArrayList<>();
    for (TableLayers<?> table : tables) {
      List<DiskSegment> inputs = plan.choose(table.segments);
      if (!inputs.isEmpty()) {
        parts.add(table.beginCompaction(inputs));
      }
    }
    return parts;
  }

  /**
   * The sections that replace one file, however little of it is deleted; empty if they do not fit.
   */
  public static List<PackPart> ofFile(
      List<TableLayers<?>> tables, SnapshotRun file, long bytesMax) {
    List<PackPart> parts = new ArrayList<>();
    long bytes = 0;
    for (TableLayers<?> table : tables) {
      for (DiskSegment segment : table.segments) {
        if (segment.freeze().file().equals(file)) {
          parts.add(table.beginCompaction(List.of(segment)));
          bytes += segment.freeze().liveFileBytes();
        }
      }
    }
    return bytes <= bytesMax ? parts : List.of();
  }

  /**
   * Tables and fleets share files, so one small segment can keep a large file from being deleted.
   */
  private void chooseFiles(List<TableLayers<?>> tables) {
    Map<SnapshotRun, Long> liveBytes = new LinkedHashMap<>();
    for (TableLayers<?> table : tables) {
      table.segments.stream()
          .map(DiskSegment::freeze)
          .forEach(view -> liveBytes.merge(view.file(), view.liveFileBytes(), Long::sum));
    }
    liveBytes.forEach(
        (file, live) -> {
          if (live < (file.getLengthBytes() - PADDING_BYTES_MAX) * LIVE_SHARE_MIN) {
            filesToEmpty.add(file);
          }
        });
    List<SnapshotRun> small =
        liveBytes.keySet().stream()
            .filter(file -> file.getLengthBytes() < SMALL_FILE_BYTES)
            .sorted(Comparator.comparingLong(SnapshotRun::getLengthBytes))
            .toList();
    if (small.size() > SMALL_FILES_MAX) {
      filesToEmpty.addAll(small.subList(0, small.size() / 2));
    }
  }

  private List<DiskSegment> choose(List<DiskSegment> segments) {
    List<DiskSegment> bySize =
        segments.stream().sorted(Comparator.comparingDouble(this::weight)).toList();
    int merged = mergeCount(bySize);
    List<DiskSegment> chosen = new ArrayList<>();
    double total = 0;
    for (int i = 0; i < bySize.size(); i++) {
      DiskSegment segment = bySize.get(i);
      long bytes = segment.freeze().liveFileBytes();
      if ((i < merged || isWasteful(segment.freeze()))
          && total + weight(segment) <= 1
          && bytes <= bytesLeft) {
        chosen.add(segment);
        total += weight(segment);
        bytesLeft -= bytes;
      }
    }
    chosen.sort(Comparator.comparingLong(DiskSegment::number));
    return chosen;
  }

  /** How many of the smallest segments to merge. */
  private int mergeCount(List<DiskSegment> bySize) {
    int count = 0;
    double total = 0;
    long bytes = 0;
    for (int i = 0; i < bySize.size(); i++) {
      double largest = weight(bySize.get(i));
      total += largest;
      bytes += bySize.get(i).freeze().liveFileBytes();
      if (i + 1 >= MERGE_INPUTS_MIN
          && total >= largest * GROWTH_MIN
          && total <= 1
          && bytes <= bytesLeft) {
        count = i + 1;
      }
    }
    return count;
  }

  private boolean isWasteful(SegmentView segment) {
    return filesToEmpty.contains(segment.file())
        || segment.liveFileBytes() < segment.section().fileBytes() * LIVE_SHARE_MIN;
  }

  /** Its share of the largest segment. */
  private double weight(DiskSegment segment) {
    return Math.max(
        WEIGHT_MIN,
        Math.max(
            (double) segment.live() / rowsMax,
            (double) segment.freeze().liveFileBytes() / SEGMENT_BYTES_MAX));
  }
}
