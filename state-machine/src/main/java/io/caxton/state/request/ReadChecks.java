package io.caxton.state.request;

import com.google.protobuf.Message;
import io.caxton.state.access.AccessChecks;
import io.caxton.state.audit.AuditReads;
import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.PageChecks;
import io.caxton.state.check.Path;
import io.caxton.state.document.DocumentChecks;
import io.caxton.state.run.HistoryChecks;
import io.caxton.state.saga.SagaChecks;
import io.caxton.state.schedule.ScheduleChecks;
import io.caxton.state.task.TaskChecks;
import io.caxton.v1.AwaitTaskRequest;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.ExplainRouteRequest;
import io.caxton.v1.ExplainTaskRequest;
import io.caxton.v1.GetAgentRequest;
import io.caxton.v1.GetDigestRequest;
import io.caxton.v1.GetDocumentsRequest;
import io.caxton.v1.GetQueueRequest;
import io.caxton.v1.GetQueueStatsRequest;
import io.caxton.v1.GetRouteRequest;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetSagaRequest;
import io.caxton.v1.GetScheduleRequest;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.ListAgentsRequest;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListIdentitiesRequest;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListRoutesRequest;
import io.caxton.v1.ListSagasRequest;
import io.caxton.v1.ListSchedulesRequest;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTokensRequest;
import io.caxton.v1.PreviewForkRequest;
import io.caxton.v1.ReadTasksRequest;
import io.caxton.v1.Refusal;
import io.caxton.v1.ResolveRouteRequest;
import io.caxton.v1.WatchRequest;
import java.util.Optional;

/**
 * Requests that change nothing. A condition that no resource can meet is refused: an empty answer
 * would look as if there were none.
 */
public final class ReadChecks {
  private ReadChecks() {}

  public static Optional<Refusal> check(Message request) {
    Checks checks = new Checks();
    switch (request) {
      case GetAgentRequest get -> {
        PageChecks.reading(checks, get.getFleet(), get.getRead());
        CommonChecks.agent(checks, Path.ROOT, get.getAgentId());
      }
      case ListAgentsRequest list -> check(checks, list);
      case GetTaskRequest get -> {
        PageChecks.reading(checks, get.getFleet(), get.getRead());
        CommonChecks.taskId(checks, Path.ROOT, get.getTaskId());
      }
      case ReadTasksRequest get -> {
        PageChecks.reading(checks, get.getFleet(), get.getRead());
        TaskChecks.taskIds(checks, get.getTaskIdsList());
      }
      case ExplainTaskRequest explain -> {
        PageChecks.reading(checks, explain.getFleet(), explain.getRead());
        CommonChecks.taskId(checks, Path.ROOT, explain.getTaskId());
      }
      case ListTasksRequest list -> {
        PageChecks.reading(checks, list.getFleet(), list.getRead());
        PageChecks.filter(checks, list.getFilter());
        PageChecks.page(checks, list.getPage());
      }
      case CountTasksRequest count -> {
        PageChecks.reading(checks, count.getFleet(), count.getRead());
        PageChecks.filter(checks, count.getFilter());
      }
      case ChangeTasksRequest change -> TaskChecks.check(checks, change);
      case AwaitTaskRequest await -> {
        CommonChecks.fleet(checks, await.getFleet());
        CommonChecks.taskId(checks, Path.ROOT, await.getTaskId());
        checks.range(
            Path.ROOT, "wait_millis", await.getWaitMillis(), 0, PageChecks.AWAIT_MILLIS_MAX);
      }
      case GetQueueRequest get -> {
        PageChecks.reading(checks, get.getFleet(), get.getRead());
        CommonChecks.queueGiven(checks, Path.ROOT, "name", get.getName());
      }
      case GetQueueStatsRequest get -> {
        PageChecks.reading(checks, get.getFleet(), get.getRead());
        CommonChecks.queueGiven(checks, Path.ROOT, "name", get.getName());
      }
      case ListQueuesRequest list -> {
        PageChecks.reading(checks, list.getFleet(), list.getRead());
        PageChecks.page(checks, list.getPage());
      }
      case GetRouteRequest get -> {
        PageChecks.reading(checks, get.getFleet(), get.getRead());
        CommonChecks.route(checks, get.getName());
      }
      case ResolveRouteRequest resolve -> {
        PageChecks.reading(checks, resolve.getFleet(), resolve.getRead());
        CommonChecks.route(checks, resolve.getName());
      }
      case ExplainRouteRequest explain -> {
        PageChecks.reading(checks, explain.getFleet(), explain.getRead());
        CommonChecks.capabilityOfVersion(checks, Path.ROOT, "capability", explain.getCapability());
        checks.nameOrEmpty(
            Path.ROOT,
            "conversation_id",
            explain.getConversationId(),
            Characters.ID,
            CommonChecks.ID_CHARACTERS_MAX);
        CommonChecks.labels(checks, Path.ROOT, "to_labels", explain.getToLabelsList());
      }
      case ListRoutesRequest list -> {
        PageChecks.reading(checks, list.getFleet(), list.getRead());
        PageChecks.prefix(checks, Path.ROOT, "name_prefix", list.getNamePrefix());
        CommonChecks.labels(checks, Path.ROOT, list.getLabelsList());
        PageChecks.page(checks, list.getPage());
      }
      case GetSagaRequest get -> SagaChecks.check(checks, get);
      case ListSagasRequest list -> SagaChecks.check(checks, list);
      case WatchRequest watch -> check(checks, watch);
      case GetDigestRequest get ->
          PageChecks.position(checks, Path.ROOT, "min_position", get.getMinPosition());
      case GetScheduleRequest get -> ScheduleChecks.checkRead(checks, get);
      case ListSchedulesRequest list -> ScheduleChecks.checkRead(checks, list);
      case GetDocumentsRequest get -> DocumentChecks.checkRead(checks, get);
      case ListDocumentsRequest list -> DocumentChecks.checkRead(checks, list);
      case ListIdentitiesRequest list ->
          AccessChecks.checkList(checks, "name", list.getName(), list.getPage(), list.getRead());
      case ListTokensRequest list ->
          AccessChecks.checkList(
              checks, "identity", list.getIdentity(), list.getPage(), list.getRead());
      case ListAuditEntriesRequest list -> AuditReads.check(checks, list);
      case GetRunRequest get -> HistoryChecks.checkRead(checks, get);
      case PreviewForkRequest preview -> HistoryChecks.checkRead(checks, preview);
      default -> AgentReadChecks.check(checks, request);
    }
    return checks.refusal();
  }

  private static void check(Checks checks, ListAgentsRequest request) {
    PageChecks.reading(checks, request.getFleet(), request.getRead());
    CommonChecks.labels(checks, Path.ROOT, request.getLabelsList());
    PageChecks.known(
        checks, Path.ROOT, "states", request.getStatesList(), request.getStatesValueList());
    CommonChecks.capabilityOrEmpty(checks, Path.ROOT, "capability", request.getCapability());
    PageChecks.page(checks, request.getPage());
  }

  private static void check(Checks checks, WatchRequest request) {
    CommonChecks.fleet(checks, request.getFleet());
    PageChecks.position(checks, Path.ROOT, "from_position", request.getFromPosition());
    PageChecks.known(
        checks, Path.ROOT, "nouns", request.getNounsList(), request.getNounsValueList());
    PageChecks.prefix(checks, Path.ROOT, "id_prefix", request.getIdPrefix());
    CommonChecks.queue(checks, Path.ROOT, "queue", request.getQueue());
  }
}
