package io.caxton.state.pack;

import io.caxton.v1.PackedGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Collects the search index of one group. It is built with the file, so that commands do not pay
 * for it.
 */
final class SearchWriter {
  private record Row(int number, long position, long[] terms) {}

  private final List<Row> rows = new ArrayList<>();
  private long finishedWallMillisMax;

  void add(RowOrder at, int row) {
    rows.add(new Row(row, at.submittedPosition(), at.terms()));
    finishedWallMillisMax = Math.max(finishedWallMillisMax, at.finishedWallMillis());
  }

  void writeTo(PackOutput out, PackedGroup.Builder group) throws IOException, InterruptedException {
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
  }
}
