package io.caxton.state.pack;

import io.caxton.v1.PackedGroup;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** The rows of one group while a section is written. They come nearly by their order. */
final class GroupRows {
  private long[] orders = new long[16];
  private long[] ticks = new long[16];
  private int[] rows = new int[16];

  /** Absent in the older format, whose groups have no size limit. */
  private final Optional<SearchWriter> search;

  private int size;
  private boolean sorted = true;
  private boolean bySubmission = true;
  private int states;
  private long submittedWallMillisMax;
  private long submittedPositionMin = Long.MAX_VALUE;
  private long submittedPositionMax;
  private long submittedWallMillisMin = Long.MAX_VALUE;

  GroupRows(boolean legacy) {
    search = legacy ? Optional.empty() : Optional.of(new SearchWriter());
  }

  void add(RowOrder at, int row) {
    search.ifPresent(index -> index.add(at, row));
    long order = at.order();
    if (size == rows.length) {
      orders = Arrays.copyOf(orders, size * 2);
      ticks = Arrays.copyOf(ticks, size * 2);
      rows = Arrays.copyOf(rows, size * 2);
    }
    sorted &= size == 0 || orders[size - 1] < order;
    bySubmission &= at.submittedPosition() >= submittedPositionMax;
    states |= 1 << at.stateNumber();
    orders[size] = order;
    ticks[size] = at.tick();
    submittedPositionMin = Math.min(submittedPositionMin, at.submittedPosition());
    submittedPositionMax = Math.max(submittedPositionMax, at.submittedPosition());
    submittedWallMillisMin = Math.min(submittedWallMillisMin, at.submittedWallMillis());
    submittedWallMillisMax = Math.max(submittedWallMillisMax, at.submittedWallMillis());
    rows[size++] = row;
  }

  /** Returns the filter of the search terms, if there are any. */
  Optional<KeyFilter> writeTo(PackOutput out, PackedGroup.Builder group)
      throws IOException, InterruptedException {
    int[] numbers = byOrder();
    out.align();
    group.setAt(out.at()).setTasks(size).setStates(states).setBySubmission(sorted && bySubmission);
    group.setFirstOrder(orders[numbers[0]]).setLastOrder(orders[numbers[size - 1]]);
    group
        .setSubmittedPositionMin(submittedPositionMin)
        .setSubmittedPositionMax(submittedPositionMax)
        .setSubmittedWallMillisMin(submittedWallMillisMin)
        .setSubmittedWallMillisMax(submittedWallMillisMax);
    for (int number : numbers) {
      out.writeLong(orders[number]);
    }
    for (int number : numbers) {
      out.writeLong(ticks[number]);
    }
    for (int number : numbers) {
      out.writeInt(rows[number]);
    }
    out.align();
    return search.isPresent() ? search.get().writeTo(out, group) : Optional.empty();
  }

  private int[] byOrder() {
    int[] numbers = new int[size];
    for (int i = 0; i < size; i++) {
      numbers[i] = i;
    }
    if (sorted) {
      return numbers;
    }
    return Arrays.stream(numbers)
        .boxed()
        .sorted((a, b) -> Long.compare(orders[a], orders[b]))
        .mapToInt(Integer::intValue)
        .toArray();
  }
}
