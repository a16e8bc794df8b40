package io.caxton.state.fleet;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.caxton.state.index.AuditKeys;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.DocumentKeys;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.index.RowKeys;
import io.caxton.state.index.SagaKeys;
import io.caxton.state.index.StreamKeys;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TaskOrder;
import io.caxton.state.order.TurnKeys;
import io.caxton.state.pack.RowOrder;
import io.caxton.state.table.DiskTable;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.StoredTable;
import io.caxton.state.table.Table;
import io.caxton.state.table.TableContext;
import io.caxton.state.table.TableSchema;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentCheckpoints;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.Budget;
import io.caxton.v1.Conflict;
import io.caxton.v1.Conversation;
import io.caxton.v1.Identity;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Journal;
import io.caxton.v1.Obligation;
import io.caxton.v1.Question;
import io.caxton.v1.Queue;
import io.caxton.v1.Quota;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RecoveryRecord;
import io.caxton.v1.Route;
import io.caxton.v1.Saga;
import io.caxton.v1.Schedule;
import io.caxton.v1.SharedCell;
import io.caxton.v1.SharedValue;
import io.caxton.v1.StoredDocument;
import io.caxton.v1.StoredDocumentValue;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSignal;
import io.caxton.v1.StoredToken;
import io.caxton.v1.StoredTurn;
import io.caxton.v1.StoredWait;
import io.caxton.v1.StoredWriter;
import io.caxton.v1.Task;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * A table that every fleet has. Freezing, snapshots, loads, digests and the measure of memory go
 * through {@link #ALL}: to be declared here is all that a table needs.
 *
 * @param <V> its rows, each under its id
 */
public final class FleetTable<V extends Message> {
  private static final List<FleetTable<?>> DECLARED = new ArrayList<>();

  public static final FleetTable<Agent> AGENTS = new FleetTable<>("agents", Agent.parser(), 1_300);
  public static final FleetTable<Route> ROUTES = new FleetTable<>("routes", Route.parser(), 300);
  public static final FleetTable<Queue> QUEUES = new FleetTable<>("queues", Queue.parser(), 1_800);
  public static final FleetTable<Task> TASKS =
      new FleetTable<>("tasks", Task.parser(), 400)
          .onDisk(TaskKeys::of, Optional.of(TaskOrder::new));
  public static final FleetTable<Saga> SAGAS =
      new FleetTable<>("sagas", Saga.parser(), 1_200).onDisk(SagaKeys::of);

  /** By agent id. */
  public static final FleetTable<Journal> JOURNALS =
      new FleetTable<>("journals", Journal.parser(), 600).withBodies(Journal::getBytes);

  /** By agent id. */
  public static final FleetTable<AgentCheckpoints> CHECKPOINTS =
      new FleetTable<>("checkpoints", AgentCheckpoints.parser(), 600).withBodies(BodySizes::of);

  /** By agent id. */
  public static final FleetTable<RecoveryRecord> RECOVERIES =
      new FleetTable<>("recoveries", RecoveryRecord.parser(), 600);

  public static final FleetTable<Conversation> CONVERSATIONS =
      new FleetTable<>("conversations", Conversation.parser(), 400)
          .onDisk(ConversationKeys::of)
          .withBodies(BodySizes::of);

  /** Messages that are not acked, by {@code conversation#seq}. */
  public static final FleetTable<InboxMessage> INBOX =
      new FleetTable<>("inbox", InboxMessage.parser(), 300).onDisk(InboxKeys::of);

  /** Answers that are owed, by {@code conversation#seq} of the message that asks. */
  public static final FleetTable<Obligation> OBLIGATIONS =
      new FleetTable<>("obligations", Obligation.parser(), 300).onDisk(ObligationKeys::of);

  public static final FleetTable<Schedule> SCHEDULES =
      new FleetTable<>("schedules", Schedule.parser(), 1_200);

  public static final FleetTable<StoredRun> RUNS =
      new FleetTable<>("runs", StoredRun.parser(), 500)
          .onDisk(HistoryKeys::of)
          .withBodies(BodySizes::of);
  public static final FleetTable<RecordedEffect> EFFECTS =
      new FleetTable<>("effects", RecordedEffect.parser(), 600).onDisk(HistoryKeys::of);
  public static final FleetTable<StoredWait> WAITS =
      new FleetTable<>("waits", StoredWait.parser(), 500).onDisk(WaitKeys::of);
  public static final FleetTable<Question> QUESTIONS =
      new FleetTable<>("questions", Question.parser(), 1000).onDisk(RowKeys::of);
  public static final FleetTable<TaskGroup> GROUPS =
      new FleetTable<>("groups", TaskGroup.parser(), 500).onDisk(RowKeys::of);
  public static final FleetTable<TaskOutcome> GROUP_OUTCOMES =
      new FleetTable<>("group_outcomes", TaskOutcome.parser(), 250).onDisk(outcome -> List.of());
  public static final FleetTable<Budget> BUDGETS =
      new FleetTable<>("budgets", Budget.parser(), 500).onDisk(RowKeys::of);

  public static final FleetTable<SharedValue> VALUES =
      new FleetTable<>("values", SharedValue.parser(), 700);

  /** By {@code value#slot}. */
  public static final FleetTable<SharedCell> CELLS =
      new FleetTable<>("cells", SharedCell.parser(), 600);

  public static final FleetTable<StoredWriter> WRITERS =
      new FleetTable<>("writers", StoredWriter.parser(), 400).onDisk(RowKeys::of);
  public static final FleetTable<Conflict> CONFLICTS =
      new FleetTable<>("conflicts", Conflict.parser(), 1_200).onDisk(RowKeys::of);

  public static final FleetTable<StoredDocument> DOCUMENTS =
      new FleetTable<>("documents", StoredDocument.parser(), 250).onDisk(DocumentKeys::of);

  /** The large values of documents, by key. */
  public static final FleetTable<StoredDocumentValue> DOCUMENT_VALUES =
      new FleetTable<>("document_values", StoredDocumentValue.parser(), 100)
          .onDisk(row -> List.of());

  /** This table and the next two have rows only in {@link Fleets#CLUSTER}. */
  public static final FleetTable<Identity> IDENTITIES =
      new FleetTable<>("identities", Identity.parser(), 600);

  public static final FleetTable<StoredToken> TOKENS =
      new FleetTable<>("tokens", StoredToken.parser(), 400);
  public static final FleetTable<AuditEntry> AUDIT =
      new FleetTable<>("audit", AuditEntry.parser(), 600).onDisk(AuditKeys::of);
  public static final FleetTable<StoredTurn> TURNS =
      new FleetTable<>("turns", StoredTurn.parser(), 250).onDisk(TurnKeys::of);

  public static final FleetTable<StoredSignal> SIGNALS =
      new FleetTable<>("signals", StoredSignal.parser(), 300).onDisk(HistoryKeys::of);

  /** At most one row, under the name of the fleet. */
  public static final FleetTable<Quota> QUOTAS = new FleetTable<>("quotas", Quota.parser(), 200);

  /** The large payloads and results of tasks and signals. */
  public static final FleetTable<StoredDocumentValue> PAYLOADS =
      new FleetTable<>("payloads", StoredDocumentValue.parser(), 100).onDisk(row -> List.of());

  public static final FleetTable<StoredJob> JOBS =
      new FleetTable<>("jobs", StoredJob.parser(), 300).onDisk(RowKeys::of);

  public static final List<FleetTable<?>> ALL = List.copyOf(DECLARED);

  final int number = DECLARED.size();
  private final String name;
  private final Parser<V> parser;
  private final int rowBytes;

  // Null for a table that stays on the heap.
  private TableSchema<V> schema;
  // Null if its rows own no bodies.
  private ToLongFunction<V> bodyBytes;

  /**
   * @param name part of the snapshot format
   * @param rowBytes what a row takes of the heap beside its content
   */
  private FleetTable(String name, Parser<V> parser, int rowBytes) {
    this.name = name;
    this.parser = parser;
    this.rowBytes = rowBytes;
    DECLARED.add(this);
  }

  /** Stores the table on disk. The function gives a row's keys in all secondary indexes. */
  private FleetTable<V> onDisk(
      Function<V, List<byte[]>> indexKeys, Optional<Supplier<RowOrder>> order) {
    schema = new TableSchema<>(name, parser, rowBytes, indexKeys, order);
    return this;
  }

  FleetTable<V> onDisk(Function<V, List<byte[]>> indexKeys) {
    return onDisk(indexKeys, Optional.empty());
  }

  private FleetTable<V> withBodies(ToLongFunction<V> bytes) {
    bodyBytes = bytes;
    return this;
  }

  StoredTable<String, V> create(String fleet, TableContext context) {
    if (schema != null) {
      return new DiskTable<>(fleet, schema, context, bodyBytes);
    }
    return bodyBytes == null ? new Table<>() : new Table<>(bodyBytes);
  }

  /** Adds up the bodies of all rows. Of an on-disk table, it reads only an index. */
  long scanBodyBytes(FleetView fleet) {
    if (bodyBytes == null) {
      return 0;
    }
    if (schema == null) {
      return fleet.rows(this).values().stream().mapToLong(bodyBytes).sum();
    }
    byte[] prefix = StreamKeys.all().build();
    return fleet
        .table(this)
        .keys(prefix, prefix, IndexKey.after(prefix), false)
        .mapToLong(key -> StreamKeys.parse(key).bytes())
        .sum();
  }

  public String name() {
    return name;
  }

  /** A row out of the middle of an array. */
  V parse(byte[] rows, int from, int to) throws InvalidProtocolBufferException {
    return parser.parseFrom(rows, from, to - from);
  }

  /** What belongs to this table in a list of one thing for each. */
  public <T> T in(List<T> byTable) {
    return byTable.get(number);
  }

  int rowBytes() {
    return rowBytes;
  }
}
