package io.caxton.jepsen.released;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.caxton.jepsen.client.RawCall;
import io.caxton.v1.Agent;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.Conversation;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.ExplainRecoveryRequest;
import io.caxton.v1.GetAgentRequest;
import io.caxton.v1.GetConversationRequest;
import io.caxton.v1.GetGroupRequest;
import io.caxton.v1.GetJournalRequest;
import io.caxton.v1.GetQueueRequest;
import io.caxton.v1.GetRouteRequest;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetSagaRequest;
import io.caxton.v1.GetScheduleRequest;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.GetValueRequest;
import io.caxton.v1.ListAgentsRequest;
import io.caxton.v1.ListAgentsResponse;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListCheckpointsRequest;
import io.caxton.v1.ListCheckpointsResponse;
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.ListConversationsResponse;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListIdentitiesRequest;
import io.caxton.v1.ListObligationsRequest;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.ListQueuesRequest;
import io.caxton.v1.ListQueuesResponse;
import io.caxton.v1.ListRoutesRequest;
import io.caxton.v1.ListRoutesResponse;
import io.caxton.v1.ListSagasRequest;
import io.caxton.v1.ListSagasResponse;
import io.caxton.v1.ListSchedulesRequest;
import io.caxton.v1.ListSchedulesResponse;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ListTasksResponse;
import io.caxton.v1.ListTokensRequest;
import io.caxton.v1.ListValuesRequest;
import io.caxton.v1.ListValuesResponse;
import io.caxton.v1.LoadCheckpointRequest;
import io.caxton.v1.ReadEventsRequest;
import io.caxton.v1.ReadHistoryRequest;
import io.caxton.v1.ReadOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;

/** Reads all there is in a fleet, each noun by its list and by its get, and notes the answers. */
final class Reads {
  private final Channel node;
  private final String fleet;
  private final ReadOptions read;
  private final List<ReleasedAnswers.Read> noted = new ArrayList<>();

  private Reads(Channel node, String fleet, long position) {
    this.node = node;
    this.fleet = fleet;
    // So that any node can be asked the same.
    read =
        ReadOptions.newBuilder()
            .setConsistency(ReadOptions.Consistency.AT_LEAST_POSITION)
            .setMinPosition(position)
            .build();
  }

  static List<ReleasedAnswers.Read> of(Channel node, String fleet, long position) {
    Reads reads = new Reads(node, fleet, position);
    reads.work();
    reads.agents();
    reads.conversations();
    reads.runs();
    reads.tenant();
    return reads.noted;
  }

  private void work() {
    list(ListRoutesRequest.newBuilder(), ListRoutesResponse.class)
        .getRoutesList()
        .forEach(route -> note(GetRouteRequest.newBuilder().setName(route.getName())));
    list(ListQueuesRequest.newBuilder(), ListQueuesResponse.class)
        .getQueuesList()
        .forEach(queue -> note(GetQueueRequest.newBuilder().setName(queue.getName())));
    list(ListTasksRequest.newBuilder(), ListTasksResponse.class)
        .getTasksList()
        .forEach(task -> note(GetTaskRequest.newBuilder().setTaskId(task.getId())));
    note(CountTasksRequest.newBuilder());
    list(ListSagasRequest.newBuilder(), ListSagasResponse.class)
        .getSagasList()
        .forEach(saga -> note(GetSagaRequest.newBuilder().setSagaId(saga.getId())));
    list(ListSchedulesRequest.newBuilder(), ListSchedulesResponse.class)
        .getSchedulesList()
        .forEach(plan -> note(GetScheduleRequest.newBuilder().setScheduleId(plan.getId())));
  }

  private void agents() {
    for (Agent agent :
        list(ListAgentsRequest.newBuilder(), ListAgentsResponse.class).getAgentsList()) {
      String id = agent.getId();
      note(GetAgentRequest.newBuilder().setAgentId(id));
      note(ListObligationsRequest.newBuilder().setAgentId(id));
      note(ExplainRecoveryRequest.newBuilder().setAgentId(id).addSchemaIds(MemoryStory.SCHEMA));
      if (!note(GetJournalRequest.newBuilder().setAgentId(id)).isEmpty()) {
        note(ReadEventsRequest.newBuilder().setAgentId(id));
      }
      for (Checkpoint checkpoint :
          list(ListCheckpointsRequest.newBuilder().setAgentId(id), ListCheckpointsResponse.class)
              .getCheckpointsList()) {
        note(LoadCheckpointRequest.newBuilder().setAgentId(id).setVersion(checkpoint.getVersion()));
      }
    }
  }

  private void runs() {
    note(ListEffectsRequest.newBuilder());
    note(ListBudgetsRequest.newBuilder());
    note(ListQuestionsRequest.newBuilder().setAll(true));
    note(GetGroupRequest.newBuilder().setGroupId(RunStory.GROUP));
    list(ListValuesRequest.newBuilder(), ListValuesResponse.class)
        .getValuesList()
        .forEach(value -> note(GetValueRequest.newBuilder().setName(value.getName())));
  }

  private void tenant() {
    note(ListDocumentsRequest.newBuilder());
    note(GetRunRequest.newBuilder().setTaskId("order"));
    note(ListIdentitiesRequest.newBuilder());
    note(ListTokensRequest.newBuilder());
  }

  private void conversations() {
    for (Conversation talk :
        list(ListConversationsRequest.newBuilder(), ListConversationsResponse.class)
            .getConversationsList()) {
      note(GetConversationRequest.newBuilder().setConversationId(talk.getId()));
      note(ReadHistoryRequest.newBuilder().setConversationId(talk.getId()));
    }
  }

  private <R extends Message> R list(Message.Builder request, Class<R> answer) {
    return answer.cast(note(request).getFirst());
  }

  /** Nothing, and nothing noted, if there is no such thing. */
  private List<Message> note(Message.Builder request) {
    set(request, "fleet", fleet);
    set(request, "read", read);
    RawCall<Message, Message> call = Api.call(request.build());
    try {
      List<Message> answers = Api.ask(node, call.method(), call.request());
      List<ByteString> bytes = answers.stream().map(MessageLite::toByteString).toList();
      noted.add(
          new ReleasedAnswers.Read(
              call.method().getFullMethodName(), call.request().toByteString(), bytes));
      return answers;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return List.of();
      }
      throw e;
    }
  }

  private static void set(Message.Builder request, String name, Object value) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
    // Identities and tokens belong to no fleet.
    if (field != null) {
      request.setField(field, value);
    }
  }
}
