package io.caxton.state.pack;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Rows of one table of one fleet that will become one section of a new file.
 *
 * @param order groups the rows for scans, if the table has groups
 * @param legacy whether releases without secondary indexes must be able to read the section
 * @param groupRows the usual number of consecutive rows that are grouped together
 * @param install replaces the sources with the written section; it needs the state lock
 */
public record PackPart(
    String fleet,
    String table,
    List<SegmentSource> sources,
    Optional<RowOrder> order,
    boolean legacy,
    int groupRows,
    Consumer<PackSection> install) {
  public int live() {
    return sources.stream().mapToInt(SegmentSource::live).sum();
  }

  public long liveBytes() {
    return sources.stream().mapToLong(SegmentSource::liveBytes).sum();
  }
}
