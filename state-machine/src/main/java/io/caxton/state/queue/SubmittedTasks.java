package io.caxton.state.queue;

import com.google.protobuf.ByteString;
import io.caxton.state.pack.KeyFilter;
import io.caxton.state.table.Keyed;
import io.caxton.v1.Task;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.Spliterators;
import java.util.function.Consumer;

/**
 * The tasks of a scan in the order of their submission. Most lists are read no further than their
 * first page, and the tasks may not fit in the heap, so they are sorted in batches of growing size.
 *
 * <p>A key has the position at which the list began, which excludes later tasks, and the position
 * and index of the last submission. Tasks that one command created can share both and change their
 * order later, so the hashes of those already listed follow.
 */
final class SubmittedTasks extends Spliterators.AbstractSpliterator<Keyed<Task>> {

  private static final int BATCH_MAX = 64_000;
  private static final int GROWTH = 8;

  private final TaskScan scan;
  private final long positionMax;
  private final boolean newestFirst;
  private final Set<Long> listedTies = new HashSet<>();
  private Iterator<ListedTask> batch = Collections.emptyIterator();
  // 0 after the last batch.
  private int nextBatchSize;
  // Null at the start of the list.
  private ListedTask last;
  private ByteString key;

  SubmittedTasks(
      TaskScan scan, long position, ByteString after, boolean newestFirst, int pageSize) {
    super(Long.MAX_VALUE, ORDERED);
    this.scan = scan;
    // The extra tasks are the last one of the previous page, and the one that shows whether another
    // follows.
    nextBatchSize = pageSize + 2;
    this.newestFirst = newestFirst;
    key = after;
    ByteBuffer numbers = after.asReadOnlyByteBuffer();
    positionMax = after.isEmpty() ? position : numbers.getLong();
    if (numbers.hasRemaining()) {
      last =
          new ListedTask(
              numbers.getLong(),
              (int) numbers.getLong(),
              newestFirst ? Long.MAX_VALUE : Long.MIN_VALUE,
              null,
              null);
    }
    while (numbers.hasRemaining()) {
      listedTies.add(numbers.getLong());
    }
  }

  @Override
  public boolean tryAdvance(Consumer<? super Keyed<Task>> action) {
    while (batch.hasNext() || readBatch()) {
      ListedTask next = batch.next();
      if (next.submittedPosition() > positionMax) {
        return false;
      }
      if (last == null
          || next.submittedPosition() != last.submittedPosition()
          || next.submittedIndex() != last.submittedIndex()) {
        listedTies.clear();
        key =
            Keyed.keyOf(positionMax)
                .concat(Keyed.keyOf(next.submittedPosition()))
                .concat(Keyed.keyOf(next.submittedIndex()));
      }
      last = next;
      Task task = next.task();
      long hash = KeyFilter.hash(task.getId().getBytes(StandardCharsets.UTF_8));
      if (!listedTies.contains(hash)) {
        key = key.concat(Keyed.keyOf(hash));
        action.accept(new Keyed<>(key, task));
        return true;
      }
    }
    return false;
  }

  private boolean readBatch() {
    if (nextBatchSize > 0) {
      FirstTasks first = new FirstTasks(last, nextBatchSize, newestFirst);
      scan.into(first);
      List<ListedTask> sorted = first.sorted();
      batch = sorted.iterator();
      nextBatchSize =
          sorted.size() < nextBatchSize ? 0 : Math.min(BATCH_MAX, GROWTH * nextBatchSize);
    }
    return batch.hasNext();
  }
}
