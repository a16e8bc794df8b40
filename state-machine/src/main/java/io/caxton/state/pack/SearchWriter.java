package io.caxton.state.pack;

import io.caxton.v1.PackedGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Collects the search index of one group. It is built with the file, so that commands do not pay
 * for it.
 */
final class SearchWriter {
  /** Limits the filter to eight bytes of heap for each row. More terms make it less selective. */
  private static final int FILTER_TERMS_PER_ROW_MAX = 4;

  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared, and boxing costs heap.
  private record Row(int number, long position, long submitted, long finished, long[] terms) {}

  private final List<Row> rows = new ArrayList<>();
  private long finishedWallMillisMax;

  void add(RowOrder at, int row) {
    rows.add(
        new Row(
            row,
            at.submittedPosition(),
            at.submittedWallMillis(),
            at.finishedWallMillis(),
            at.terms()));
    finishedWallMillisMax = Math.max(finishedWallMillisMax, at.finishedWallMillis());
  }

  /** Returns the filter of the terms, if there are any. */
  Optional<KeyFilter> writeTo(PackOutput out, PackedGroup.Builder group)
      throws IOException, InterruptedException {
    rows.sort(Comparator.comparingLong(Row::position));
    LongStream.Builder unsorted = LongStream.builder();
    for (int rank = 0; rank < rows.size(); rank++) {
      for (long term : rows.get(rank).terms()) {
        unsorted.add((term & -PackSection.ROWS_MAX) | rank);
      }
    }
    long[] entries = unsorted.build().sorted().toArray();
    group
        .getSearchBuilder()
        .setAt(out.at())
        .setTerms(entries.length)
        .setFinishedWallMillisMax(finishedWallMillisMax);
    for (long entry : entries) {
      out.writeLong(entry);
    }
    if (!group.getBySubmission()) {
      for (Row row : rows) {
        out.writeInt(row.number());
      }
    }
    out.align();
    group.getSearchBuilder().setZonesAt(out.at());
    for (int rank = 0; rank < rows.size(); rank += GroupSearch.ZONE_RANKS) {
      writeZone(out, rows.subList(rank, Math.min(rows.size(), rank + GroupSearch.ZONE_RANKS)));
    }
    return entries.length == 0 ? Optional.empty() : Optional.of(filter(entries));
  }

  private static void writeZone(PackOutput out, List<Row> zone)
      throws IOException, InterruptedException {
    LongSummaryStatistics submitted = zone.stream().mapToLong(Row::submitted).summaryStatistics();
    out.writeLong(submitted.getMin());
    out.writeLong(submitted.getMax());
    out.writeLong(zone.stream().mapToLong(Row::finished).max().orElseThrow());
  }

  private KeyFilter filter(long[] sorted) {
    int distinct = 1;
    for (int i = 1; i < sorted.length; i++) {
      distinct += GroupSearch.filterKey(sorted[i]) == GroupSearch.filterKey(sorted[i - 1]) ? 0 : 1;
    }
    KeyFilter filter =
        KeyFilter.forKeys(Math.min(distinct, FILTER_TERMS_PER_ROW_MAX * rows.size()));
    for (long entry : sorted) {
      filter.add(GroupSearch.filterKey(entry));
    }
    return filter;
  }
}
