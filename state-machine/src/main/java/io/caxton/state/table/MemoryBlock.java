package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.caxton.state.pack.RowBytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Consecutive rows of a memtable at one moment, which readers index on demand. Any thread. */
public final class MemoryBlock<V extends MessageLite> {
  public static final int ROWS = 256;

  /** Covers the first {@code size} rows that were live after so many removals from the log. */
  record Summary(int size, int removals, Object value) {}

  private final Parser<V> parser;
  private final RowLog.View<V> rows;
  private final int first;
  private final int size;

  MemoryBlock(Parser<V> parser, RowLog.View<V> rows, int first) {
    this.parser = parser;
    this.rows = rows;
    this.first = first;
    size = Math.min(ROWS, rows.count() - first);
  }

  public boolean isLive(int row) {
    return row < size && rows.at(first + row) != null;
  }

  public IntStream liveRows() {
    return IntStream.range(0, size).filter(this::isLive);
  }

  public boolean isParsed(int row) {
    return rows.at(first + row).isParsed();
  }

  public V value(int row) {
    return rows.at(first + row).value(parser);
  }

  public RowBytes bytes(int row) {
    return rows.at(first + row).bytes();
  }

  /**
   * Returns an immutable summary of the live rows. Views share it, so it may cover other rows too.
   * Concurrent readers may each compute it.
   */
  public <S> S summary(Class<S> type, Function<MemoryBlock<V>, S> summarize) {
    Map<Class<?>, Summary> known =
        Objects.requireNonNullElse(rows.log().summaries.get(first / ROWS), Map.of());
    Summary summary = known.get(type);
    if (summary == null || summary.size() < size || summary.removals() > rows.removals()) {
      summary = new Summary(size, rows.removals(), summarize.apply(this));
      Map<Class<?>, Summary> updated = new HashMap<>(known);
      updated.put(type, summary);
      rows.log().summaries.set(first / ROWS, updated);
    }
    return type.cast(summary.value());
  }
}
