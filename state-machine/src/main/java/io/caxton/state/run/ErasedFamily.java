package io.caxton.state.run;

import io.caxton.state.conversation.MailKeys;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.group.GroupStore;
import io.caxton.state.label.Labels;
import io.caxton.state.queue.Lineages;
import io.caxton.state.view.State;
import io.caxton.state.wait.Waits;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Label;
import io.caxton.v1.Message;
import io.caxton.v1.Question;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskLineage;
import io.caxton.v1.TaskOrBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which rows belong to a growing set of erased tasks. Rows from feature level 12 on name
 * their ancestors. Older rows name only a run, or a task whose id may have been reused.
 */
final class ErasedFamily {
  private final String fleetName;
  private final FleetView fleet;
  private final TaskFilter filter;
  private final Set<Long> identities = new HashSet<>();
  private final Set<String> runIds = new HashSet<>();

  /** The ids that redrives gave to erased tasks. A later resume overwrites their link back. */
  private final Set<String> redrives = new HashSet<>();

  /** By the id of the task, and by that of its group. */
  private final Map<String, List<Task>> tombstones = new HashMap<>();

  private final Map<String, List<Task>> members = new HashMap<>();

  ErasedFamily(State state, String fleetName, TaskFilter filter) {
    this.fleetName = Fleets.nameOf(fleetName);
    fleet = state.fleet(fleetName);
    this.filter = filter;
  }

  /** Whether the filter asks only for what the remains of an expired root still know of it. */
  static boolean selectsExpired(TaskFilter filter) {
    return filter.toBuilder()
            .clearLabels()
            .clearRootLabels()
            .clearRootTaskId()
            .build()
            .equals(TaskFilter.getDefaultInstance())
        && !filter.equals(TaskFilter.getDefaultInstance());
  }

  void add(Task tombstone) {
    identities.add(Lineages.identity(tombstone));
    tombstones.computeIfAbsent(tombstone.getId(), id -> new ArrayList<>()).add(tombstone);
    if (!tombstone.getGroupId().isEmpty()) {
      members.computeIfAbsent(tombstone.getGroupId(), id -> new ArrayList<>()).add(tombstone);
    }
    redrives.add(tombstone.getRedrivenTo());
    addRun(tombstone.getRunId());
    addFirstRun(tombstone);
  }

  /** The history gives the run ids of children that have expired. */
  void add(StoredRun run) {
    addRun(run.getId());
    RunHistory.of(fleet, run.getId())
        .entries()
        .filter(
            entry ->
                entry.getKind() == EntryKind.ENTRY_KIND_CHILD
                    && runOf(entry.getChildId()).equals(run.getId()))
        .forEach(
            entry ->
                addFirstRun(
                    Task.newBuilder()
                        .setId(entry.getChildId())
                        .setOriginWallMillis(run.getOriginWallMillis())
                        .setSubmittedPosition(entry.getBegunPosition())
                        .setSubmittedWallMillis(entry.getBegunWallMillis())));
  }

  private void addFirstRun(TaskOrBuilder task) {
    addRun(RunStore.id(fleetName, task.getId(), RunStore.birth(task)));
  }

  void addRun(String id) {
    if (!id.isEmpty()) {
      runIds.add(id);
    }
  }

  boolean has(Task task) {
    long at = task.getSubmittedWallMillis();
    return task.getSagaId().isEmpty()
        && (has(task.getLineage())
            || task.getCopiedFromList().stream().anyMatch(identities::contains)
            || runIds.contains(task.getRunId())
            || runIds.contains(task.getParentRunId())
            || runIds.contains(runOf(task.getGroupId()))
            // A resumed member has left its group, but names itself as the task that was redriven.
            || runIds.contains(runOf(task.getRedrivenFrom()))
            || runIds.contains(runOf(noticedQuestion(task)))
            || isOwner(task.getCompensatesTaskId(), at, task.hasLineage())
            || hadId(task.getRedrivenFrom(), at)
            || (!task.getRedrivenFrom().isEmpty() && redrives.contains(task.getId()))
            || tombstones.getOrDefault(task.getRedrivenTo(), List.of()).stream()
                .anyMatch(next -> !next.getRedrivenFrom().isEmpty()));
  }

  boolean has(StoredRun run) {
    if (runIds.contains(run.getId())
        || identities.contains(Lineages.identity(run.getSubject(), run.getOriginWallMillis()))
        || (run.hasCancelledTask() && has(run.getCancelledTask()))) {
      return true;
    }
    Task fork =
        run.getForkedFrom().isEmpty() ? null : fleet.row(FleetTable.TASKS, run.getSubject());
    return (fork != null
            && fork.getRunId().equals(run.getId())
            && hadId(run.getForkedFrom(), fork.getSubmittedWallMillis()))
        || (isGone(run.getSubject()) && hadId(run.getSubject(), run.getEndedWallMillis()));
  }

  boolean has(Question question) {
    if (!question.getCap().isEmpty()) {
      return false; // It is deleted with the last task of its cap.
    }
    String subject = question.getSubject();
    if (Waits.isMessage(subject)) {
      return false; // Its message still refers to its run.
    }
    return runIds.contains(question.getRunId())
        || isOwner(subject, question.getAskedWallMillis(), question.hasLineage())
        || has(
            question.hasLineage()
                ? question.getLineage()
                : TaskLineage.newBuilder().setRootTaskId(subject).build());
  }

  /**
   * A task, a group and a question can have the same id. A group's message goes with its last
   * member.
   */
  boolean has(Message outcome) {
    String about = about(outcome);
    long at = outcome.getWallMillis();
    if (isAnswer(outcome)) {
      return false;
    }
    TaskGroup group = sender(outcome);
    if (group != null) {
      return existed(members.get(about), at)
          && GroupStore.members(group).stream().allMatch(this::isGone);
    }
    return isExpiredChild(about)
        || existed(
            tombstones.getOrDefault(about, List.of()).stream()
                .filter(task -> task.getOutcomeTo().equals(outcome.getToAgent()))
                .toList(),
            at)
        || (existed(members.get(about), at)
            && fleet.row(FleetTable.GROUPS, about) == null
            && !sendsTo(about, outcome.getToAgent()));
  }

  /**
   * Whether a group's message has an erased member's result. Below feature level 12, it may be any
   * member's.
   */
  boolean isQuotedIn(Message outcome) {
    TaskGroup group = outcome.getBody().isEmpty() ? null : sender(outcome);
    return group != null
        && existed(
            group.getDecidedBy().isEmpty()
                ? members.get(group.getId())
                : tombstones.get(group.getDecidedBy()),
            outcome.getWallMillis());
  }

  private static String about(Message outcome) {
    return outcome.getInReplyTo().replaceFirst("^outcome of ", "");
  }

  private boolean sendsTo(String taskId, String agentId) {
    Task task = fleet.row(FleetTable.TASKS, taskId);
    return task != null && task.getOutcomeTo().equals(agentId);
  }

  /** Null unless a stored group has sent the message. */
  private TaskGroup sender(Message outcome) {
    TaskGroup group = fleet.row(FleetTable.GROUPS, about(outcome));
    return group != null
            && group
                .getOutcomeMessage()
                .equals(MailKeys.of(outcome.getConversationId(), outcome.getSeq()))
        ? group
        : null;
  }

  private boolean isAnswer(Message outcome) {
    Question question = fleet.row(FleetTable.QUESTIONS, outcome.getInReplyTo());
    return question != null
        && question.getAnswerTo().equals(outcome.getToAgent())
        && question.getEndedWallMillis() == outcome.getWallMillis()
        && question.getAnswerBytes().equals(outcome.getBody());
  }

  private boolean has(TaskLineage lineage) {
    String rootId = lineage.getRootTaskId();
    if (lineage.getAncestorsList().stream().anyMatch(identities::contains)) {
      return true;
    }
    if (rootId.isEmpty()
        || !Labels.match(lineage.getRootLabelsList(), filter.getLabelsList())
        || !Labels.match(lineage.getRootLabelsList(), filter.getRootLabelsList())
        || !selectsExpired(filter)) {
      return false;
    }
    Task root = fleet.row(FleetTable.TASKS, rootId);
    return filter.getRootTaskId().isEmpty()
        ? root == null || !lineage.getAncestorsList().contains(Lineages.identity(root))
        : root == null && rootId.equals(filter.getRootTaskId());
  }

  /** Whether an erased task, or an expired child of one, had this id at this time. */
  private boolean hadId(String taskId, long wallMillis) {
    return existed(tombstones.get(taskId), wallMillis) || isExpiredChild(taskId);
  }

  /**
   * Times are ambiguous while the clock stands still, so only a row without a lineage relies on
   * them.
   */
  private boolean isOwner(String taskId, long wallMillis, boolean hasLineage) {
    return hasLineage ? isExpiredChild(taskId) : hadId(taskId, wallMillis);
  }

  private boolean isExpiredChild(String taskId) {
    return runIds.contains(runOf(taskId)) && isGone(taskId);
  }

  private static boolean existed(List<Task> erased, long wallMillis) {
    return erased != null
        && erased.stream()
            .anyMatch(
                task ->
                    task.getSubmittedWallMillis() <= wallMillis
                        && wallMillis <= task.getFinishedWallMillis());
  }

  private boolean isGone(String taskId) {
    return !Waits.isMessage(taskId) && !fleet.table(FleetTable.TASKS).containsKey(taskId);
  }

  private static String noticedQuestion(Task task) {
    return task.getId().startsWith("notice-")
        ? task.getLabelsList().stream()
            .filter(label -> label.getKey().equals("question"))
            .map(Label::getValue)
            .findFirst()
            .orElse("")
        : "";
  }

  /** The ids of a run's children, groups and questions begin with its own. */
  private static String runOf(String id) {
    return id.substring(0, Math.max(0, id.indexOf('/')));
  }
}
