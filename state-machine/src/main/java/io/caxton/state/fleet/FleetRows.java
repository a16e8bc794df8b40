package io.caxton.state.fleet;

import com.google.protobuf.Message;
import java.util.Map;

/** The lookups that work on both a live fleet and a frozen one. */
public interface FleetRows {
  /** The row, or null. */
  <V extends Message> V row(FleetTable<V> table, String id);

  /** Whether an on-disk table has an index key with this prefix. */
  boolean hasKey(FleetTable<?> table, byte[] prefix);

  /** The agents that held at least one task at the last freeze. */
  Map<String, AgentLoad> loads();
}
