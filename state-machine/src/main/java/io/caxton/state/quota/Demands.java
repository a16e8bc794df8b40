package io.caxton.state.quota;

import static io.caxton.state.frame.Demand.adding;

import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.frame.Demand;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.queue.FleetTasks;
import io.caxton.state.value.Writers;
import io.caxton.v1.AppendEventsRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.Journal;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.PutCheckpointChunkRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.SendMessagesRequest;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.StoredDocument;
import io.caxton.v1.StoredRun;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitSagaRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.Task;
import io.caxton.v1.TriggerScheduleRequest;
import io.caxton.v1.WriteDocumentsRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Estimates what requests add to their fleet. An estimate is empty if the request only finishes or
 * deletes something, or if its ids show that it is a retry, for which the handler adds nothing.
 */
public final class Demands {
  private Demands() {}

  public static Optional<Demand> of(SubmitTasksRequest request, FleetRows fleet) {
    return request.getTasksList().stream()
            .allMatch(task -> has(fleet, FleetTable.TASKS, task.getId()))
        ? Optional.empty()
        : adding(request.getTasksCount(), sizeOf(request), false);
  }

  public static Optional<Demand> of(SubmitGroupRequest request, FleetRows fleet) {
    return has(fleet, FleetTable.GROUPS, request.getGroupId())
        ? Optional.empty()
        : adding(request.getGroup().getTasksCount(), sizeOf(request), false);
  }

  public static Optional<Demand> of(SubmitSagaRequest request, FleetRows fleet) {
    return has(fleet, FleetTable.SAGAS, request.getSagaId())
        ? Optional.empty()
        : adding(1, sizeOf(request), false);
  }

  public static Optional<Demand> of(ForkRunRequest request, FleetRows fleet) {
    return has(fleet, FleetTable.TASKS, request.getNewTaskId())
        ? Optional.empty()
        : adding(1, sizeOf(request) + copiedBytes(fleet, request), false);
  }

  public static Optional<Demand> of(TriggerScheduleRequest request, FleetRows fleet) {
    return adding(1, sizeOf(request), false);
  }

  public static Optional<Demand> of(PutScheduleRequest request, FleetRows fleet) {
    return adding(
        0,
        sizeOf(request) - sizeOf(fleet.row(FleetTable.SCHEDULES, request.getSchedule().getId())),
        false);
  }

  public static Optional<Demand> of(AskQuestionRequest request, FleetRows fleet) {
    return has(fleet, FleetTable.QUESTIONS, request.getQuestionId())
        ? Optional.empty()
        : adding(0, sizeOf(request), false);
  }

  public static Optional<Demand> of(SignalTasksRequest request, FleetRows fleet) {
    return request.getSignalsList().stream().allMatch(signal -> wasSent(fleet, signal))
        ? Optional.empty()
        : adding(0, sizeOf(request), true);
  }

  public static Optional<Demand> of(OpenConversationRequest request, FleetRows fleet) {
    return has(fleet, FleetTable.CONVERSATIONS, request.getConversationId())
        ? Optional.empty()
        : adding(0, sizeOf(request), isBusy(fleet, request.getAgentId()));
  }

  public static Optional<Demand> of(SendMessagesRequest request, FleetRows fleet) {
    return adding(0, sizeOf(request), isBusy(fleet, request.getAgentId()));
  }

  public static Optional<Demand> of(AppendEventsRequest request, FleetRows fleet) {
    return request.hasExpectedLastSeq()
            && isPast(fleet, request.getAgentId(), request.getExpectedLastSeq())
        ? Optional.empty()
        : adding(0, sizeOf(request), isBusy(fleet, request.getAgentId()));
  }

  /** A journal can be trimmed only after a checkpoint. */
  public static Optional<Demand> of(PutCheckpointChunkRequest request, FleetRows fleet) {
    return adding(0, sizeOf(request), has(fleet, FleetTable.JOURNALS, request.getAgentId()));
  }

  public static Optional<Demand> of(CommitRequest request, FleetRows fleet) {
    return finishes(request)
            || Writers.wasApplied(fleet, request.getWriter(), request.getNumber())
            || (request.hasExpectedLastSeq()
                && isPast(fleet, request.getAgentId(), request.getExpectedLastSeq()))
        ? Optional.empty()
        : adding(
            request.getTasksCount(),
            growth(fleet, request),
            request.getTasksCount() == 0 && isBusy(fleet, request.getAgentId()));
  }

  public static Optional<Demand> of(WriteDocumentsRequest request, FleetRows fleet) {
    return request.getWritesList().stream().noneMatch(DocumentWrite::hasValue)
        ? Optional.empty()
        : adding(
            0,
            growth(fleet, request.getWritesList()),
            !request.getTaskFence().getTaskId().isEmpty());
  }

  public static boolean finishes(CommitRequest commit) {
    return commit.getCompletionsCount() + commit.getAcksCount() > 0;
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

  private static boolean has(FleetRows fleet, FleetTable<?> table, String id) {
    return !id.isEmpty() && fleet.row(table, id) != null;
  }

  private static boolean isBusy(FleetRows fleet, String agentId) {
    // The loads of a live fleet date from its last freeze, which differs between replicas.
    return fleet instanceof Fleet live
        ? FleetTasks.of(live).isBusy(agentId)
        : fleet.loads().containsKey(agentId);
  }

  private static long sizeOf(Message row) {
    return row == null ? 0 : row.getSerializedSize();
  }

  private static long copiedBytes(FleetRows fleet, ForkRunRequest fork) {
    Task task = fleet.row(FleetTable.TASKS, fork.getTaskId());
    StoredRun run = task == null ? null : fleet.row(FleetTable.RUNS, task.getRunId());
    return sizeOf(task)
        + TaskContent.PAYLOAD.separateBytes(fleet, fork.getTaskId())
        + TaskContent.COMPENSATION.separateBytes(fleet, fork.getTaskId())
        + (run == null ? 0 : run.getBytes());
  }

  private static long growth(FleetRows fleet, CommitRequest commit) {
    return growth(fleet, commit.getDocumentsList())
        + Stream.<List<? extends Message>>of(
                commit.getEventsList(),
                commit.getMessagesList(),
                commit.getTasksList(),
                commit.getUpdatesList())
            .flatMap(List::stream)
            .mapToLong(Demands::sizeOf)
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
