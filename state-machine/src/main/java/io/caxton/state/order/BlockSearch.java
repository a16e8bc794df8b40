package io.caxton.state.order;

import io.caxton.state.pack.SearchQuery;
import io.caxton.state.table.MemoryBlock;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * The search index of a block of tasks in memory. The first search builds it, so that commands do
 * not pay for it. Immutable.
 */
public final class BlockSearch {
  private static final BitSet NONE = new BitSet();

  private final LongSummaryStatistics positions = new LongSummaryStatistics();
  private final LongSummaryStatistics submitted = new LongSummaryStatistics();
  private final LongSummaryStatistics finished = new LongSummaryStatistics();
  private final Map<String, BitSet> queues = new HashMap<>();
  private final Map<Integer, BitSet> states = new HashMap<>();

  private BlockSearch(MemoryBlock<Task> block) {
    TaskOrder task = new TaskOrder();
    for (int row : block.liveRows().toArray()) {
      task.look(block.bytes(row));
      positions.accept(task.submittedPosition());
      submitted.accept(task.submittedWallMillis());
      finished.accept(task.finishedWallMillis());
      queues.computeIfAbsent(task.queue(), queue -> new BitSet()).set(row);
      states.computeIfAbsent(task.stateNumber(), state -> new BitSet()).set(row);
    }
  }

  public static BlockSearch of(MemoryBlock<Task> block) {
    return block.summary(BlockSearch.class, BlockSearch::new);
  }

  public long submittedPositionMin() {
    return positions.getMin();
  }

  public long submittedPositionMax() {
    return positions.getMax();
  }

  /** The rows that may match. They need not be live. */
  public static BitSet candidates(MemoryBlock<Task> block, TaskFilter filter, SearchQuery query) {
    BitSet rows = of(block).withoutTerms(filter, query);
    for (long[] terms : query.terms()) {
      // Collecting terms parses the tasks, so only a search that needs them does it.
      if (!rows.isEmpty()) {
        rows.and(block.summary(BlockTerms.class, BlockTerms::new).withAny(terms));
      }
    }
    return rows;
  }

  private BitSet withoutTerms(TaskFilter filter, SearchQuery query) {
    BitSet rows = new BitSet(MemoryBlock.ROWS);
    if (query.overlaps(submitted.getMin(), submitted.getMax(), finished.getMax())) {
      rows.set(0, MemoryBlock.ROWS, filter.getStatesCount() == 0);
      filter.getStatesValueList().forEach(state -> rows.or(states.getOrDefault(state, NONE)));
      if (!filter.getQueue().isEmpty()) {
        rows.and(queues.getOrDefault(filter.getQueue(), NONE));
      }
    }
    return rows;
  }
}
