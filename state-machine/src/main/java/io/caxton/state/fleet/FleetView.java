package io.caxton.state.fleet;

import com.google.protobuf.Message;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.table.TableContext;
import io.caxton.state.table.TableView;
import java.util.Map;

/** One fleet, frozen. */
public final class FleetView implements FleetRows {
  /** Of a fleet that holds nothing. */
  public static final FleetView EMPTY =
      new Fleet("", new TableContext(Limits.BUILT_IN, () -> FeatureLevel.FIRST)).freeze();

  // By the number of their tables.
  private final Map<?, ?>[] rows;
  private final Map<String, AgentLoad> loads;
  private final long rowBytes;
  private final long bodyBytesAdded;
  private final BodySizes bodySizes;

  FleetView(
      Map<?, ?>[] rows,
      Map<String, AgentLoad> loads,
      long rowBytes,
      long bodyBytesAdded,
      BodySizes bodySizes) {
    this.rows = rows;
    this.loads = loads;
    this.rowBytes = rowBytes;
    this.bodyBytesAdded = bodyBytesAdded;
    this.bodySizes = bodySizes;
  }

  /**
   * The size of all live data. The first call after a load scans an index. Rows in files of earlier
   * releases are estimated, so apply must not use this.
   */
  public long storedBytes() {
    return rowBytes + bodySizes.total(this, bodyBytesAdded);
  }

  @Override
  public <V extends Message> V row(FleetTable<V> table, String id) {
    return rows(table).get(id);
  }

  @Override
  public boolean hasKey(FleetTable<?> table, byte[] prefix) {
    return table(table).count(prefix) > 0;
  }

  @SuppressWarnings("unchecked")
  public <V extends Message> Map<String, V> rows(FleetTable<V> table) {
    return (Map<String, V>) rows[table.number];
  }

  /** The rows of a table that is stored on disk, with its indexes. */
  public <V extends Message> TableView<V> table(FleetTable<V> table) {
    return (TableView<V>) rows(table);
  }

  /** The agents at which at least one task runs. */
  @Override
  public Map<String, AgentLoad> loads() {
    return loads;
  }
}
