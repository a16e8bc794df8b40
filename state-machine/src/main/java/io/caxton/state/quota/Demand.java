package io.caxton.state.quota;

import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.queue.FleetTasks;
import io.caxton.state.value.Writers;
import io.caxton.v1.AppendEventsRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.Journal;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.PutCheckpointChunkRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.PutRouteRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.RedriveTasksRequest;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.StoredDocument;
import io.caxton.v1.StoredRun;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TriggerScheduleRequest;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.WriteDocumentsRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a request adds to its fleet.
 *
 * @param bytes an estimate; not positive if the request needs no space
 * @param running whether it serves work that the fleet has already accepted
 */
public record Demand(int tasks, long bytes, boolean running) {
  /** A redrive moves a payload from one task to another. */
  public static final Demand REDRIVE = new Demand(1, 0, false);

  /** Approximately what the cluster adds to a submitted task. */
  static final int TASK_BYTES = 64;

  /** Counts only towards the request rate. */
  private static final Optional<Demand> RATE_ONLY = Optional.of(new Demand(0, 0, false));

  /** Empty for a request that concerns the whole cluster. */
  public static Optional<String> fleetOf(Message request) {
    return Optional.ofNullable(request.getDescriptorForType().findFieldByName("fleet"))
        .map(field -> Fleets.nameOf((String) request.getField(field)));
  }

  /**
   * Empty if the request is exempt from quotas: it finishes, renews or deletes something, or
   * repeats what the fleet already has.
   */
  public static Optional<Demand> of(Message request, FleetRows fleet) {
    if (isRepeat(request, fleet)) {
      return Optional.empty();
    }
    int bytes = request.getSerializedSize();
    return switch (request) {
      case SubmitTasksRequest submit -> adding(submit.getTasksCount(), bytes, false);
      case SubmitGroupRequest submit -> adding(submit.getGroup().getTasksCount(), bytes, false);
      case SubmitSagaRequest submit -> adding(1, bytes, false);
      case ForkRunRequest fork -> adding(1, bytes + copiedBytes(fleet, fork), false);
      case TriggerScheduleRequest trigger -> adding(1, bytes, false);
      case PutScheduleRequest put ->
          adding(
              0, bytes - sizeOf(fleet.row(FleetTable.SCHEDULES, put.getSchedule().getId())), false);
      case AskQuestionRequest ask -> adding(0, bytes, false);
      case SignalTasksRequest signal -> adding(0, bytes, true);
      case OpenConversationRequest open -> adding(0, bytes, isBusy(fleet, open.getAgentId()));
      case SendMessagesRequest send -> adding(0, bytes, isBusy(fleet, send.getAgentId()));
      case AppendEventsRequest append -> adding(0, bytes, isBusy(fleet, append.getAgentId()));
      // A journal can be trimmed only after a checkpoint.
      case PutCheckpointChunkRequest chunk ->
          adding(0, bytes, has(fleet, FleetTable.JOURNALS, chunk.getAgentId()));
      case CommitRequest commit ->
          finishes(commit)
              ? Optional.empty()
              : adding(
                  commit.getTasksCount(),
                  growth(fleet, commit),
                  commit.getTasksCount() == 0 && isBusy(fleet, commit.getAgentId()));
      case WriteDocumentsRequest write ->
          write.getWritesList().stream().anyMatch(DocumentWrite::hasValue)
              ? adding(
                  0,
                  growth(fleet, write.getWritesList()),
                  !write.getTaskFence().getTaskId().isEmpty())
              : Optional.empty();
      case DeclareValueRequest declare ->
          has(fleet, FleetTable.VALUES, declare.getName()) ? RATE_ONLY : adding(0, bytes, false);
      case UpdateValuesRequest update ->
          update.getUpdatesList().stream().allMatch(Demand::onlyRemoves)
              ? Optional.empty()
              : adding(0, bytes, false);
      case RedriveTasksRequest redrive -> RATE_ONLY;
      case PutQueueRequest put -> RATE_ONLY;
      case PutRouteRequest put -> RATE_ONLY;
      case PutBudgetRequest put -> RATE_ONLY;
      default -> Optional.empty();
    };
  }

  static boolean finishes(CommitRequest commit) {
    return commit.getCompletionsCount() + commit.getAcksCount() > 0;
  }

  /** Recognizes a retry by its ids. The handler then adds nothing. */
  private static boolean isRepeat(Message request, FleetRows fleet) {
    return switch (request) {
      case SubmitTasksRequest submit ->
          submit.getTasksList().stream()
              .allMatch(task -> has(fleet, FleetTable.TASKS, task.getId()));
      case SubmitGroupRequest submit -> has(fleet, FleetTable.GROUPS, submit.getGroupId());
      case SubmitSagaRequest submit -> has(fleet, FleetTable.SAGAS, submit.getSagaId());
      case ForkRunRequest fork -> has(fleet, FleetTable.TASKS, fork.getNewTaskId());
      case AskQuestionRequest ask -> has(fleet, FleetTable.QUESTIONS, ask.getQuestionId());
      case OpenConversationRequest open ->
          has(fleet, FleetTable.CONVERSATIONS, open.getConversationId());
      case SignalTasksRequest signals ->
          signals.getSignalsList().stream().allMatch(signal -> wasSent(fleet, signal));
      case AppendEventsRequest append ->
          append.hasExpectedLastSeq()
              && isPast(fleet, append.getAgentId(), append.getExpectedLastSeq());
      case CommitRequest commit ->
          Writers.wasApplied(fleet, commit.getWriter(), commit.getNumber())
              || (commit.hasExpectedLastSeq()
                  && isPast(fleet, commit.getAgentId(), commit.getExpectedLastSeq()));
      case UpdateValuesRequest update ->
          Writers.wasApplied(fleet, update.getWriter(), update.getNumber());
      default -> false;
    };
  }

  private static boolean wasSent(FleetRows fleet, Signal signal) {
    Task task = signal.getId().isEmpty() ? null : fleet.row(FleetTable.TASKS, signal.getTaskId());
    return task != null
        && fleet.hasKey(
            FleetTable.SIGNALS, HistoryKeys.signalWithId(task.getRunId(), signal.getId()).build());
  }

  /** The caller must get JOURNAL_CONFLICT, from which it learns that an earlier try was applied. */
  private static boolean isPast(FleetRows fleet, String agentId, long expectedLastSeq) {
    Journal journal = fleet.row(FleetTable.JOURNALS, agentId);
    return journal != null && journal.getLastSeq() > expectedLastSeq;
  }

  private static Optional<Demand> adding(int tasks, long bytes, boolean running) {
    return Optional.of(new Demand(tasks, bytes + (long) tasks * TASK_BYTES, running));
  }

  private static boolean has(FleetRows fleet, FleetTable<?> table, String id) {
    return !id.isEmpty() && fleet.row(table, id) != null;
  }

  private static boolean isBusy(FleetRows fleet, String agentId) {
    // The loads of a live fleet date from its last freeze, which differs between replicas.
    return fleet instanceof Fleet live
        ? FleetTasks.of(live).isBusy(agentId)
        : fleet.loads().containsKey(agentId);
  }

  private static boolean onlyRemoves(SharedUpdate update) {
    return update.getChangesList().stream()
        .allMatch(change -> change.hasRemove() || change.hasClear());
  }

  private static long sizeOf(Message row) {
    return row == null ? 0 : row.getSerializedSize();
  }

  private static long copiedBytes(FleetRows fleet, ForkRunRequest fork) {
    Task task = fleet.row(FleetTable.TASKS, fork.getTaskId());
    StoredRun run = task == null ? null : fleet.row(FleetTable.RUNS, task.getRunId());
    return sizeOf(task) + (run == null ? 0 : run.getBytes());
  }

  private static long growth(FleetRows fleet, CommitRequest commit) {
    return growth(fleet, commit.getDocumentsList())
        + Stream.<List<? extends Message>>of(
                commit.getEventsList(),
                commit.getMessagesList(),
                commit.getTasksList(),
                commit.getUpdatesList())
            .flatMap(List::stream)
            .mapToLong(Demand::sizeOf)
            .sum();
  }

  private static long growth(FleetRows fleet, List<DocumentWrite> writes) {
    long bytes = 0;
    for (DocumentWrite write : writes) {
      StoredDocument old =
          write.getCheckOnly() ? null : fleet.row(FleetTable.DOCUMENTS, write.getKey());
      bytes += write.hasValue() ? write.getKey().length() + write.getValue().size() : 0;
      bytes -= old == null ? 0 : write.getKey().length() + old.getDocument().getValueBytes();
    }
    return bytes;
  }
}
