package io.caxton.state.fleet;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.caxton.state.table.ChangedKeys;
import io.caxton.state.table.DiskTable;
import io.caxton.state.table.StoredTable;
import io.caxton.state.table.Table;
import io.caxton.state.table.TableContext;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentCheckpoints;
import io.caxton.v1.Conversation;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Journal;
import io.caxton.v1.Obligation;
import io.caxton.v1.Queue;
import io.caxton.v1.RecoveryRecord;
import io.caxton.v1.Route;
import io.caxton.v1.Saga;
import io.caxton.v1.Schedule;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/** The rows of one fleet, and the parts that its nouns derive from them. Apply thread only. */
public final class Fleet implements FleetRows {
  private final String name;
  // By the number of their declaration.
  private final List<StoredTable<String, ?>> tables = new ArrayList<>();
  private final List<DiskTable<?>> diskTables = new ArrayList<>();
  private final PersistentMap.Builder<String, AgentLoad> loads =
      ExtensionsKt.<String, AgentLoad>persistentHashMapOf().builder();
  private final BodySizes bodySizes = new BodySizes();
  private FleetPart[] parts = {};

  boolean touched;

  Fleet(String name, TableContext context) {
    this.name = name;
    for (FleetTable<?> table : FleetTable.ALL) {
      tables.add(table.create(name, context));
      if (tables.getLast() instanceof DiskTable<?> onDisk) {
        diskTables.add(onDisk);
      }
    }
  }

  public String name() {
    return name;
  }

  public List<DiskTable<?>> diskTables() {
    return diskTables;
  }

  /** A table that is stored on disk. */
  @SuppressWarnings("unchecked")
  public <V extends Message> DiskTable<V> table(FleetTable<V> table) {
    return (DiskTable<V>) table.in(tables);
  }

  /** A table that stays on the heap. */
  @SuppressWarnings("unchecked")
  public <V extends Message> Table<String, V> rows(FleetTable<V> table) {
    return (Table<String, V>) table.in(tables);
  }

  @Override
  public <V extends Message> V row(FleetTable<V> table, String id) {
    return table.in(tables) instanceof DiskTable<?> ? table(table).get(id) : rows(table).get(id);
  }

  @Override
  public boolean hasKey(FleetTable<?> table, byte[] prefix) {
    return table(table).first(prefix) != null;
  }

  public Table<String, Agent> agents() {
    return rows(FleetTable.AGENTS);
  }

  public Table<String, Route> routes() {
    return rows(FleetTable.ROUTES);
  }

  /** The stored queues. Out of date between freezes, when the queues themselves count. */
  public Table<String, Queue> queues() {
    return rows(FleetTable.QUEUES);
  }

  public DiskTable<Task> tasks() {
    return table(FleetTable.TASKS);
  }

  public DiskTable<Saga> sagas() {
    return table(FleetTable.SAGAS);
  }

  /** By agent id. */
  public Table<String, Journal> journals() {
    return rows(FleetTable.JOURNALS);
  }

  /** By agent id. */
  public Table<String, AgentCheckpoints> checkpoints() {
    return rows(FleetTable.CHECKPOINTS);
  }

  /** By agent id. */
  public Table<String, RecoveryRecord> recoveries() {
    return rows(FleetTable.RECOVERIES);
  }

  public DiskTable<Conversation> conversations() {
    return table(FleetTable.CONVERSATIONS);
  }

  /** Messages that are not acked, by {@code conversation#seq}. */
  public DiskTable<InboxMessage> inbox() {
    return table(FleetTable.INBOX);
  }

  /** Answers that are owed, by {@code conversation#seq} of the message that asks. */
  public DiskTable<Obligation> obligations() {
    return table(FleetTable.OBLIGATIONS);
  }

  public Table<String, Schedule> schedules() {
    return rows(FleetTable.SCHEDULES);
  }

  /** The agent's, empty if it has none. */
  public AgentCheckpoints checkpointsOf(String agentId) {
    AgentCheckpoints row = checkpoints().get(agentId);
    return row == null ? AgentCheckpoints.newBuilder().setAgentId(agentId).build() : row;
  }

  /** The agent's, empty if it has none. */
  public RecoveryRecord recoveryOf(String agentId) {
    RecoveryRecord row = recoveries().get(agentId);
    return row == null ? RecoveryRecord.newBuilder().setAgentId(agentId).build() : row;
  }

  /** The agents at which tasks run. Not stored: it follows from the tasks. */
  @Override
  public Map<String, AgentLoad> loads() {
    return loads;
  }

  /** What the noun of this key keeps of the fleet; made if there is nothing yet. */
  @SuppressWarnings("unchecked")
  public <T extends FleetPart> T part(FleetPart.Key<T> key) {
    FleetPart part = key.number < parts.length ? parts[key.number] : null;
    return part == null ? add(key) : (T) part;
  }

  private <T extends FleetPart> T add(FleetPart.Key<T> key) {
    T part = key.maker.apply(this);
    if (key.number >= parts.length) {
      parts = Arrays.copyOf(parts, key.number + 1);
    }
    parts[key.number] = part;
    return part;
  }

  /** Nothing but a trace of a fleet: it counts no more. */
  boolean isEmpty() {
    for (StoredTable<String, ?> table : tables) {
      if (!table.isEmpty()) {
        return false;
      }
    }
    return partsAreEmpty();
  }

  private boolean partsAreEmpty() {
    for (FleetPart part : parts) {
      if (part != null && !part.isEmpty()) {
        return false;
      }
    }
    return true;
  }

  FleetView freeze() {
    for (FleetPart part : parts) {
      if (part != null) {
        part.flush();
      }
    }
    Map<?, ?>[] rows = new Map<?, ?>[tables.size()];
    long rowBytes = -rows(FleetTable.QUOTAS).storedBytes();
    long bodyBytesAdded = 0;
    for (int i = 0; i < rows.length; i++) {
      rows[i] = tables.get(i).freeze();
      rowBytes += tables.get(i).storedBytes();
      bodyBytesAdded += tables.get(i).bodyBytesAdded();
    }
    return new FleetView(rows, loads.build(), rowBytes, bodyBytesAdded, bodySizes);
  }

  /** By the number of their tables. */
  public List<ChangedKeys<String>> takeChanges() {
    List<ChangedKeys<String>> changes = new ArrayList<>(tables.size());
    for (StoredTable<String, ?> table : tables) {
      changes.add(table.takeChanges());
    }
    return changes;
  }

  /** The snapshot that wanted them was not written. */
  public void returnChanges(List<ChangedKeys<String>> changes) {
    for (int i = 0; i < tables.size(); i++) {
      tables.get(i).returnChanges(changes.get(i));
    }
  }

  /**
   * As a load does it: the row is not a change. Each once.
   *
   * @param names gives one string for equal ones
   */
  @SuppressWarnings("unchecked")
  public <V extends Message> void load(
      FleetTable<V> table, String id, byte[] array, int from, int to, UnaryOperator<String> names)
      throws InvalidProtocolBufferException {
    StoredTable<String, V> rows = (StoredTable<String, V>) table.in(tables);
    rows.load(rows instanceof DiskTable<?> ? id : names.apply(id), table.parse(array, from, to));
  }

  /** About what of the heap the rows take. */
  public long heapBytes() {
    long bytes = 0;
    for (FleetTable<?> table : FleetTable.ALL) {
      bytes += table.in(tables).heapBytes(table.rowBytes());
    }
    return bytes;
  }
}
