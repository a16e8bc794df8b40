package io.caxton.state.commit;

import io.caxton.state.check.Characters;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.state.conversation.ConversationChecks;
import io.caxton.state.document.DocumentChecks;
import io.caxton.state.journal.JournalChecks;
import io.caxton.state.task.TaskChecks;
import io.caxton.state.value.ValueChecks;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.KeptStep;
import io.caxton.v1.MergeStepsRequest;
import io.caxton.v1.MessageId;
import io.caxton.v1.NewTask;
import io.caxton.v1.Refusal;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Steps of agents. */
public final class CommitChecks {
  /** Some 8 000 years. */
  private static final long MILLIS_MAX = (1L << 48) - 1;

  private CommitChecks() {}

  static void check(Checks checks, CommitRequest request) {
    CommonChecks.agentCall(checks, request.getCall(), request.getFleet(), request.getAgentId());
    step(checks, request);
  }

  /** Looks at what names the steps. What is wrong within one is for {@link #malformed} to say. */
  public static Optional<Refusal> check(MergeStepsRequest request) {
    Checks checks = new Checks();
    CommonChecks.fleet(checks, request.getFleet());
    CommonChecks.agent(checks, Path.ROOT, request.getAgentId());
    checks.items(Path.ROOT, "steps", request.getStepsCount());
    for (int i = 0; i < request.getStepsCount() && !checks.failed(); i++) {
      KeptStep step = request.getSteps(i);
      CommitRequest commit = step.getCommit();
      Path item = Path.ROOT.in("steps", i);
      checks.range(item, "wall_millis", step.getWallMillis(), 0, MILLIS_MAX);
      checks.range(item, "position", step.getPosition(), 0, Long.MAX_VALUE - 1);
      checks.name(
          item.in("commit"),
          "writer",
          commit.getWriter(),
          Characters.ID,
          CommonChecks.ID_CHARACTERS_MAX);
      checks.range(item.in("commit"), "number", commit.getNumber(), 1, Long.MAX_VALUE - 1);
      if (commit.getDocumentsCount() > 0 || commit.hasTaskFence()) {
        checks.fail(
            item.in("commit"),
            commit.hasTaskFence() ? "task_fence" : "documents",
            "given",
            "such a step cannot be buffered during a network partition, so send it with Commit");
      }
      if (!commit.getAgentId().equals(request.getAgentId())) {
        checks.fail(
            item.in("commit"),
            "agent_id",
            Checks.shown(commit.getAgentId()),
            "it must match the agent_id of the request");
      }
    }
    checks.range(Path.ROOT, "apart_millis", request.getApartMillis(), 0, MILLIS_MAX);
    checks.range(Path.ROOT, "back_millis", request.getBackMillis(), 0, MILLIS_MAX);
    return checks.refusal();
  }

  /** Why a step that was taken apart can never count; empty if it is well formed. */
  public static String malformed(CommitRequest step) {
    Checks checks = new Checks();
    step(checks, step);
    return checks.refusal().map(Refusal::getMessage).orElse("");
  }

  private static void step(Checks checks, CommitRequest request) {
    JournalChecks.expectedLastSeq(
        checks, request.hasExpectedLastSeq(), request.getExpectedLastSeq());
    items(checks, request);
    JournalChecks.events(checks, request.getEventsList());
    acks(checks, request);
    completions(checks, request);
    for (int i = 0; i < request.getMessagesCount() && !checks.failed(); i++) {
      ConversationChecks.newMessage(checks, Path.ROOT.in("messages", i), request.getMessages(i));
    }
    tasks(checks, request);
    ValueChecks.updates(checks, request.getUpdatesList());
    DocumentChecks.writes(checks, "documents", request.getDocumentsList());
    if (request.hasTaskFence()) {
      DocumentChecks.fence(checks, request.getTaskFence());
    }
    ValueChecks.writer(checks, request.getWriter(), request.getNumber());
    checks.range(
        Path.ROOT, "checkpoint_version", request.getCheckpointVersion(), 0, Long.MAX_VALUE);
  }

  private static void items(Checks checks, CommitRequest request) {
    int items =
        request.getEventsCount()
            + request.getAcksCount()
            + request.getCompletionsCount()
            + request.getMessagesCount()
            + request.getTasksCount()
            + request.getDocumentsCount()
            + ValueChecks.changes(request.getUpdatesList());
    if (items < 1 || items > Checks.ITEMS_MAX) {
      checks.fail(
          Path.ROOT,
          "request",
          items + " items long",
          "a commit must contain 1 to "
              + Checks.ITEMS_MAX
              + " events, acks, completions, messages, tasks, documents and value changes in"
              + " total");
    }
  }

  /** Twice would be once too often: the second is acked before. */
  private static void acks(Checks checks, CommitRequest request) {
    ConversationChecks.ids(checks, "acks", request.getAcksList());
    Set<MessageId> seen = new HashSet<>();
    for (int i = 0; i < request.getAcksCount() && !checks.failed(); i++) {
      MessageId ack = request.getAcks(i);
      if (!seen.add(ack)) {
        checks.fail(
            Path.ROOT.in("acks", i),
            "seq",
            Long.toString(ack.getSeq()),
            "each message may appear only once");
      }
    }
  }

  private static void completions(Checks checks, CommitRequest request) {
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < request.getCompletionsCount() && !checks.failed(); i++) {
      Completion completion = request.getCompletions(i);
      Path item = Path.ROOT.in("completions", i);
      TaskChecks.completion(checks, item, completion);
      if (!seen.add(completion.getTaskId())) {
        checks.fail(
            item,
            "task_id",
            Checks.shown(completion.getTaskId()),
            "each task may appear only once");
      }
    }
  }

  private static void tasks(Checks checks, CommitRequest request) {
    for (int i = 0; i < request.getTasksCount() && !checks.failed(); i++) {
      NewTask task = request.getTasks(i);
      TaskChecks.newTask(checks, Path.ROOT.in("tasks", i), task);
    }
  }
}
