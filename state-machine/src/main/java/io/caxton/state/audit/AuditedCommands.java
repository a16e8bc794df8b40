package io.caxton.state.audit;

import io.caxton.v1.Command;
import io.caxton.v1.Command.RequestCase;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the audited commands, and the only fields that their entries may copy. Entries are
 * replicated state, so a change to a released command's line needs a feature level.
 */
final class AuditedCommands {
  /** Starts the path of a field of the response. Other paths start at the request. */
  static final String REPLY = "reply.";

  /** The first path is the entry's target, and the others are its details. */
  static final Map<RequestCase, List<String>> FIELDS = new EnumMap<>(RequestCase.class);

  static {
    audit(RequestCase.ENABLE_ACCESS);
    audit(RequestCase.DISABLE_ACCESS);
    audit(
        RequestCase.PUT_IDENTITY,
        "identity.name",
        "reply.identity.roles",
        "identity.operator",
        "identity.certificate_names");
    audit(RequestCase.DELETE_IDENTITY, "name", "reply.revoked_tokens");
    audit(RequestCase.CREATE_TOKEN, "reply.token.id", "identity", "ttl_millis");
    audit(RequestCase.REVOKE_TOKEN, "token_id", "reply.token.identity");
    audit(RequestCase.RECORD_AUDIT, "target");
    audit(RequestCase.ANSWER_QUESTION, "question_id");
    audit(RequestCase.SETTLE_EFFECT, "subject", "key", "retry");
    audit(RequestCase.DISCARD_EFFECT, "subject", "key");
    audit(RequestCase.FORK_RUN, "task_id", "from_key", "reply.task_id");
    audit(RequestCase.SETTLE_LATE_RESULT, "task_id", "accept");
    audit(RequestCase.RESOLVE_COMPENSATION, "reply.task_id", "saga_id", "step", "resolution");
    audit(RequestCase.RESOLVE_CONFLICT, "id", "side");
    audit(RequestCase.CANCEL_TASKS, "task_ids");
    audit(RequestCase.CANCEL_SAGA, "saga_id");
    audit(RequestCase.CHANGE_FOUND_TASKS, "task_ids", "change", "priority", "reply.changed");
    audit(RequestCase.REDRIVE_TASKS, "reply.results.task_id", "selection.filter.queue");
    audit(RequestCase.PURGE_DEAD_TASKS, "reply.results.task_id", "selection.filter.queue");
    audit(
        RequestCase.PUT_QUEUE,
        "queue.name",
        "queue.retention_millis",
        "queue.retention_tasks",
        "queue.dead_retention_millis",
        "queue.dead_tasks_max",
        "queue.tasks_max",
        "queue.running_max",
        "queue.rate_tasks");
    audit(RequestCase.STEER_QUEUE, "queue", "paused", "draining");
    audit(RequestCase.PURGE_QUEUE, "queue", "reply.purged");
    audit(RequestCase.DELETE_QUEUE, "queue");
    audit(RequestCase.DRAIN_AGENT, "agent_id");
    audit(RequestCase.DEREGISTER_AGENT, "agent_id");
    audit(RequestCase.DELETE_AGENT, "agent_id");
    audit(RequestCase.RELEASE_QUARANTINE, "agent_id", "action");
    audit(RequestCase.TRIM_EVENTS, "agent_id", "through_seq");
    audit(RequestCase.DELETE_CHECKPOINT, "agent_id", "version");
    audit(RequestCase.PIN_CHECKPOINT, "agent_id", "version", "pinned");
    audit(RequestCase.PUT_ROUTE, "name");
    audit(RequestCase.DELETE_ROUTE, "name");
    audit(RequestCase.CLOSE_CONVERSATION, "conversation_id");
    audit(RequestCase.DELETE_CONVERSATION, "conversation_id");
    audit(RequestCase.SETTLE_DEAD_MESSAGES, "messages", "action");
    audit(RequestCase.PUT_SCHEDULE, "schedule.id");
    audit(RequestCase.DELETE_SCHEDULE, "schedule_id");
    audit(RequestCase.PAUSE_SCHEDULE, "schedule_id");
    audit(RequestCase.RESUME_SCHEDULE, "schedule_id");
    audit(RequestCase.TRIGGER_SCHEDULE, "schedule_id", "reply.task_id");
    audit(
        RequestCase.PUT_BUDGET,
        "limit.key",
        "limit.unit",
        "limit.amount",
        "period_millis",
        "calendar");
    audit(RequestCase.DELETE_BUDGET, "key", "unit");
    audit(RequestCase.SET_QUOTA, "fleet", "stored_bytes", "waiting_tasks", "requests_per_second");
    audit(RequestCase.DECLARE_VALUE, "name");
    audit(RequestCase.DELETE_VALUE, "name");
    audit(RequestCase.PURGE_DOCUMENTS, "prefix", "all", "reply.deleted");
    audit(RequestCase.NOTE_DRILL, "drill");
  }

  private AuditedCommands() {}

  private static void audit(RequestCase command, String... paths) {
    FIELDS.put(command, List.of(paths));
  }

  /** Changes to access control are audited even while nothing else is being recorded. */
  static boolean isAudited(Command command, boolean recording) {
    return switch (command.getRequestCase()) {
      case ENABLE_ACCESS,
          DISABLE_ACCESS,
          PUT_IDENTITY,
          DELETE_IDENTITY,
          CREATE_TOKEN,
          REVOKE_TOKEN ->
          true;
      case CLOSE_CONVERSATION -> recording && command.getCloseConversation().getAsOperator();
      default -> recording && FIELDS.containsKey(command.getRequestCase());
    };
  }

  /** The name of the call that clients make for this command. */
  static String action(RequestCase command) {
    return command == RequestCase.CHANGE_FOUND_TASKS
        ? "ChangeTasks"
        : Command.getDescriptor()
            .findFieldByNumber(command.getNumber())
            .getMessageType()
            .getName()
            .replace("Request", "");
  }
}
