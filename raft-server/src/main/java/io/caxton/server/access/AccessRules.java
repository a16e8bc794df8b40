package io.caxton.server.access;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.queue.QueueChecks;
import io.caxton.state.view.State;
import io.caxton.v1.BeginRecoveryRequest;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.CloseConversationRequest;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.StreamGrantsRequest;
import io.caxton.v1.StreamMessagesRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The permission that each call needs. A call that is not listed here is denied. */
public final class AccessRules {
  private static final long WORKER_RETENTION_MILLIS = Duration.ofDays(7).toMillis();
  private static final Map<String, Permission> BY_CALL = new HashMap<>();

  static {
    require(Permission.PUBLIC, "GetNode");
    require(
        Permission.NODE,
        """
        GetTerm GetIdentity ReadSnapshotFile ReadBodies GetTakenDigest CopyKept MergeKept
        RecordAudit
        """);
    require(
        Permission.AUTHENTICATED,
        """
        GetCaller GetStatus ListIncidents OpenSession KeepSession CloseSession StreamCalls
        """);
    require(
        Permission.VIEW,
        """
        GetAgent ListAgents ListBudgets LoadCheckpoint ListCheckpoints ListConflicts GetConflict
        GetConversation ListConversations ReadHistory ListObligations ListDeadMessages
        GetDocuments ListDocuments GetGroup ReadEvents GetJournal GetQuestion ListQuestions
        ExplainRecovery GetRoute ResolveRoute ListRoutes ExplainRoute ListEffects GetRun
        PreviewFork ReadParts GetSaga ListSagas GetSchedule ListSchedules GetTask ReadTasks
        ExplainTask ListTasks CountTasks AwaitTask GetQueue ListQueues GetQueueStats GetValue
        ListValues Watch
        """);
    require(
        Permission.SUBMIT,
        """
        SubmitTasks ExecuteTask CancelTasks SignalTasks SubmitGroup SubmitSaga CancelSaga
        AskQuestion TriggerSchedule
        """);
    require(
        Permission.WORK,
        """
        RegisterAgent RenewAgents DrainAgent DeregisterAgent ClaimTasks StreamGrants ExtendTasks
        CompleteTasks FailTasks ReleaseTasks AdvanceRuns DiscardEffect Commit MergeSteps
        AppendEvents TrimEvents BeginCheckpoint PutCheckpointChunk FinishCheckpoint BeginRecovery
        ReportRecovery CommitRecovery OpenConversation SendMessages ReceiveMessages StreamMessages
        AckMessages NackMessages CloseConversation WriteDocuments DeclareValue UpdateValues
        ResolveConflict
        """);
    require(Permission.APPROVE, "AnswerQuestion");
    require(
        Permission.ADMINISTER,
        """
        PutQueue SteerQueue PurgeQueue DeleteQueue ChangeTasks RedriveTasks PurgeDeadTasks
        SettleLateResult SettleEffect ForkRun ResolveCompensation PutSchedule DeleteSchedule
        PauseSchedule ResumeSchedule PutBudget DeleteBudget PutRoute DeleteRoute DeleteAgent
        ReleaseQuarantine DeleteCheckpoint PinCheckpoint DeleteConversation SettleDeadMessages
        PurgeDocuments DeleteValue
        """);
    require(Permission.VIEW_OR_OPERATE, "GetQuota");
    require(Permission.ADMINISTER_OR_OPERATE, "ListAuditEntries");
    require(
        Permission.OPERATE,
        """
        TransferLeadership TakeSnapshot GetDigest ChangeMembers RaiseFeatureLevel VerifyReplicas
        VerifyFiles ExportSnapshot NoteBackup CutOff NoteDrill AdvanceClock ListReferences
        EnableAccess DisableAccess GetAccess PutIdentity DeleteIdentity ListIdentities CreateToken
        RevokeToken ListTokens SetQuota ListQuotas
        """);
  }

  /** What one request needs. The fleet matters only if a fleet role gives the permission. */
  public record Requirement(Permission permission, String fleet) {}

  /**
   * @param fleet the request's field; null if it has none at its top level
   */
  public record Rule(String call, Permission permission, FieldDescriptor fleet) {
    /** The part that can be checked before a request arrives. */
    public Requirement toOpen() {
      return new Requirement(permission.isPerFleet() ? Permission.AUTHENTICATED : permission, "");
    }

    /**
     * @param earlier what the call has needed so far, which a stream's credit does not change
     */
    public Requirement of(Message request, Requirement earlier, Supplier<State> state) {
      if (!permission.isPerFleet()) {
        return earlier;
      }
      return switch (request) {
        case StreamGrantsRequest stream ->
            stream.hasOpen() ? in(stream.getOpen().getFleet()) : earlier;
        case StreamMessagesRequest stream ->
            stream.hasOpen() ? in(stream.getOpen().getFleet()) : earlier;
        case BeginRecoveryRequest begin -> in(begin.getRegistration().getFleet());
        default -> new Requirement(byContent(request, state), (String) request.getField(fleet));
      };
    }

    private Requirement in(String name) {
      return new Requirement(permission, name);
    }

    private Permission byContent(Message request, Supplier<State> state) {
      return switch (request) {
        case ChangeTasksRequest change when change.getPreview() -> Permission.VIEW;
        case CloseConversationRequest close when close.getAsOperator() -> Permission.ADMINISTER;
        case DiscardEffectRequest discard when discard.getFence() == 0 -> Permission.ADMINISTER;
        case ListAuditEntriesRequest list when list.getAllFleets() -> Permission.OPERATE;
        case PutQueueRequest put when setsWorkerDefaults(put, state) -> Permission.WORK;
        default -> permission;
      };
    }
  }

  private AccessRules() {}

  private static void require(Permission permission, String calls) {
    for (String call : calls.strip().split("\\s+", -1)) {
      if (BY_CALL.put(call, permission) != null) {
        throw new IllegalStateException(call + " has two access rules");
      }
    }
  }

  public static Optional<Rule> of(Descriptors.MethodDescriptor method) {
    return Optional.ofNullable(BY_CALL.get(method.getName()))
        .map(
            permission ->
                new Rule(
                    method.getName(), permission, method.getInputType().findFieldByName("fleet")));
  }

  /** An SDK worker gives its queue a retention if the queue has none, and changes nothing else. */
  private static boolean setsWorkerDefaults(PutQueueRequest request, Supplier<State> state) {
    Queue wanted = request.getQueue();
    if (!request.hasExpectedRevision() || wanted.getRetentionMillis() != WORKER_RETENTION_MILLIS) {
      return false;
    }
    // Revision 0 can match later, if the queue is deleted first.
    Queue now =
        state
            .get()
            .queue(request.getFleet(), wanted.getName())
            .filter(queue -> request.getExpectedRevision() != 0)
            .orElse(Queue.getDefaultInstance());
    if (request.getExpectedRevision() != now.getRevision()) {
      // Another worker was faster, so this request will fail with REVISION_MISMATCH.
      return request.getExpectedRevision() < now.getRevision();
    }
    return now.getRetentionMillis() == 0
        && now.getRetentionTasks() == 0
        && wanted.equals(
            QueueChecks.settings(now).toBuilder()
                .clearHeldTasks()
                .setName(wanted.getName())
                .setRetentionMillis(WORKER_RETENTION_MILLIS)
                .setKeepPayload(true)
                .build());
  }
}
