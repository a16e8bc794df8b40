package io.caxton.state.fleet;

import com.google.protobuf.Message;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.table.TableContext;
import io.caxton.state.table.TableView;
import java.util.Map;

/** One fleet, frozen. */
public final class FleetView {
  /** Of a fleet that holds nothing. */
  public static final FleetView EMPTY =
      new Fleet("", new TableContext(Limits.BUILT_IN, () -> FeatureLevel.FIRST)).freeze();

  // By the number of their tables.
  private final Map<?, ?>[] rows;
  private final Map<String, AgentLoad> loads;

  FleetView(Map<?, ?>[] rows, Map<String, AgentLoad> loads) {
    this.rows = rows;
    this.loads = loads;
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
  public Map<String, AgentLoad> loads() {
    return loads;
  }
}
