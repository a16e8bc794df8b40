package io.caxton.state.run;

import io.caxton.state.conversation.MailKeys;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.group.GroupStore;
import io.caxton.state.hash.Hash64;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.question.Approvers;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.FanOut;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.OwnerGuard;
import io.caxton.state.task.RunGrants;
import io.caxton.state.wait.Waits;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AdvanceRunsResponse;
import io.caxton.v1.Agent;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskGroup;
import java.util.List;
import java.util.Optional;

/** Records what handlers do, for who holds the task or message now. */
final class AdvanceRuns {

  /** What the outcomes in one reply may take, beyond one entry for each item. */
  private static final int OUTCOME_BYTES_MAX = 256 << 10;

  private static final int INHERITED_CAPS_MAX = 100;

  private final Replica replica;
  private final TaskStore tasks;
  private final Waits waits;
  private final QuestionStore questions;
  private final GroupStore groups;
  private final RunStore runs;
  private final RunGrants grants;
  private final WaitItems waitItems;
  private final AwaitItems awaitItems;

  AdvanceRuns(
      Replica replica,
      TaskStore tasks,
      Waits waits,
      QuestionStore questions,
      GroupStore groups,
      RunStore runs,
      RunGrants grants) {
    this.replica = replica;
    this.tasks = tasks;
    this.waits = waits;
    this.questions = questions;
    this.groups = groups;
    this.runs = runs;
    this.grants = grants;
    waitItems = new WaitItems(replica, waits, questions, runs);
    awaitItems = new AwaitItems(replica, waits, runs, grants);
    waits
        .suspensions()
        .onPromptWake(new PromptResumes(replica, waits.suspensions(), runs, awaitItems)::resume);
  }

  Reply apply(AdvanceRunsRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent() && !(request.getLate() && fleet != null)) {
      return Refusals.reply(refusal.get());
    }
    Agent agent =
        request.getLate()
            ? Agent.newBuilder().setId(request.getAgentId()).setEpoch(request.getEpoch()).build()
            : fleet.agents().get(request.getAgentId());
    AdvanceRunsResponse.Builder response =
        AdvanceRunsResponse.newBuilder().setApplied(replica.applied());
    List<RunItem> items = request.getItemsList();
    while (response.getResultsCount() < items.size()
        && replica.work().admits(response.getResultsCount())) {
      RunItem item = items.get(response.getResultsCount());
      RunResult.Builder result =
          request.getLate()
              ? late(fleet, agent, item)
              : apply(fleet, agent, item, OUTCOME_BYTES_MAX / items.size());
      response.addResults(result);
      if (!result.getRunId().isEmpty() && isEffect(item)) {
        moreEffects(fleet, agent, result.getRunId(), items, response);
      }
    }
    return Reply.newBuilder().setAdvanceRuns(response).build();
  }

  private RunResult.Builder apply(Fleet fleet, Agent agent, RunItem item, int replyBytes) {
    if (item.hasResume()) {
      return awaitItems.resume(fleet, agent, item, replyBytes);
    }
    RunResult.Builder result =
        item.hasMessage() ? ofMessage(fleet, agent, item) : ofTask(fleet, agent, item);
    if (item.hasAwaits() && !result.hasRefusal()) {
      awaitItems.await(fleet, agent, item, result, replyBytes);
    }
    return result;
  }

  /** Until the task is granted again, no handler can have acted on the absence of this result. */
  private RunResult.Builder late(Fleet fleet, Agent agent, RunItem item) {
    Task task = tasks.read(fleet, item.getTaskId());
    boolean unclaimed =
        task != null
            && !TaskPhase.isFinished(task)
            && task.getFence() == item.getFence()
            // The result may be based on entries that a restore has lost.
            && !replica.progress().isFenceBeforeRestore(item.getFence())
            && task.getAgentId().equals(agent.getId())
            && task.getAgentEpoch() == agent.getEpoch();
    if (!unclaimed) {
      return ofTask(fleet, agent, item);
    }
    // A suspended run may be waiting inside the operation that this result ends.
    waits.wakeSubject(fleet, task.getId());
    return advance(fleet, runs.ofTask(fleet, fleet.tasks().get(task.getId())), agent, item);
  }

  /** Those that follow the last one answered, of the same holder: their run is stored once. */
  private void moreEffects(
      Fleet fleet,
      Agent agent,
      String runId,
      List<RunItem> items,
      AdvanceRunsResponse.Builder response) {
    int from = response.getResultsCount();
    int to = from;
    while (to < items.size()
        && isEffect(items.get(to))
        && haveOneHolder(items.get(from - 1), items.get(to))) {
      to++;
    }
    if (to == from) {
      return;
    }
    StoredRun.Builder run = runs.rows.get(fleet, runId).toBuilder();
    for (int i = from; i < to && !replica.work().isExhausted(); i++) {
      response.addResults(act(fleet, run, agent, items.get(i)).setRunId(runId));
    }
    runs.rows.put(fleet, run.build());
  }

  private static boolean isEffect(RunItem item) {
    return item.hasBegin() || item.hasEnd();
  }

  private static boolean haveOneHolder(RunItem one, RunItem other) {
    return one.getFence() == other.getFence()
        && one.getTaskId().equals(other.getTaskId())
        && one.getMessage().equals(other.getMessage());
  }

  private RunResult.Builder ofTask(Fleet fleet, Agent agent, RunItem item) {
    Task task = tasks.read(fleet, item.getTaskId());
    Optional<Refusal> lost =
        OwnerGuard.check(
            fleet, task, item.getTaskId(), item.getFence(), agent.getId(), agent.getEpoch());
    if (lost.isPresent()) {
      return Entries.rejected(lost.get());
    }
    if (item.hasSpending()) {
      tasks.extend(
          fleet,
          task.toBuilder().clearSpent().addAllSpent(item.getSpending().getSpentList()).build());
      return RunResult.newBuilder();
    }
    if (task.getCapsCount() > INHERITED_CAPS_MAX && (item.hasChild() || item.hasDelegate())) {
      return Entries.rejected(
          Refusals.limit("spending caps that a child inherits", INHERITED_CAPS_MAX));
    }
    return advance(fleet, runs.ofTask(fleet, task), agent, inheriting(item, task.getFairnessKey()))
        .setPaused(task.hasPause());
  }

  /** Without inheritance, a tenant's sub-tasks would escape its turn and its limit. */
  private static RunItem inheriting(RunItem item, String fairnessKey) {
    if (fairnessKey.isEmpty() || !(item.hasChild() || item.hasDelegate())) {
      return item;
    }
    RunItem.Builder copy = item.toBuilder();
    List<NewTask.Builder> children =
        item.hasChild()
            ? List.of(copy.getChildBuilder().getTaskBuilder())
            : copy.getDelegateBuilder().getTasksBuilderList();
    children.stream()
        .filter(child -> child.getFairnessKey().isEmpty())
        .forEach(child -> child.setFairnessKey(fairnessKey));
    return copy.build();
  }

  private RunResult.Builder ofMessage(Fleet fleet, Agent agent, RunItem item) {
    String subject = MailKeys.of(item.getMessage().getConversationId(), item.getMessage().getSeq());
    InboxMessage message = fleet.inbox().get(subject);
    if (message == null
        || message.getDeadTick() != 0
        || !message.getToAgent().equals(agent.getId())
        || message.getDeliveredEpoch() != agent.getEpoch()) {
      return Entries.rejected(
          Refusals.of(ErrorReason.LEASE_LOST, "message " + subject + " is not this agent's now"));
    }
    if (message.getRunId().isEmpty()) {
      long origin =
          message.getSentWallMillis() != 0
              ? message.getSentWallMillis()
              : replica.progress().wallMillis();
      String id = runs.begin(fleet, subject, Hash64.mix(origin), origin, false);
      waits.amend(fleet, subject, row -> row.setRunId(id));
    }
    return advance(fleet, fleet.inbox().get(subject).getRunId(), agent, item);
  }

  private RunResult.Builder advance(Fleet fleet, String runId, Agent agent, RunItem item) {
    if (RunChecks.onlyAwaits(item)) {
      return RunResult.newBuilder().setRunId(runId);
    }
    StoredRun.Builder run = runs.rows.get(fleet, runId).toBuilder();
    RunResult.Builder result = act(fleet, run, agent, item);
    runs.rows.put(fleet, run.build());
    return result.setRunId(runId);
  }

  private RunResult.Builder act(Fleet fleet, StoredRun.Builder run, Agent agent, RunItem item) {
    Task task = replica.progress().hasSafeguards() ? fleet.tasks().get(run.getSubject()) : null;
    if (task == null || !TaskPhase.isGranted(task)) {
      return dispatch(fleet, run, agent, item);
    }
    // A nested effect is part of a call in progress.
    boolean nested =
        item.hasOrigin() ? item.getOrigin().getScopeLength() > 0 : item.getKey().contains("/");
    if (task.hasPause()
        && (item.hasProceed() || (item.hasBegin() && !nested && !isRepeat(fleet, run, item)))) {
      waits.add(fleet, task.getId(), WaitKeys.OPERATOR, 0);
      return RunResult.newBuilder().setWaitsFor(WaitKeys.OPERATOR).setPaused(true);
    }
    int before = run.getEffects() + run.getOutcomes();
    RunResult.Builder result = dispatch(fleet, run, agent, item);
    if ((task.hasSuspicion() || task.getAttemptsCharged() > task.getAttemptsForgiven())
        && !TaskPhase.isCompensating(task)
        && run.getEffects() + run.getOutcomes() > before
        && Entries.isProgress(runs.effects.find(fleet, run.getId(), item.getKey()))) {
      grants.progressed(fleet, fleet.tasks().get(task.getId()));
    }
    return result.setPaused(task.hasPause());
  }

  private boolean isRepeat(Fleet fleet, StoredRun.Builder run, RunItem begin) {
    RecordedEffect known = runs.effects.find(fleet, run.getId(), begin.getKey());
    return known != null && known.getTries() >= begin.getBegin().getNumber();
  }

  private RunResult.Builder dispatch(
      Fleet fleet, StoredRun.Builder run, Agent agent, RunItem item) {
    RunResult.Builder result =
        switch (item.getActionCase()) {
          case BEGIN -> runs.effects.begin(fleet, run, agent, item);
          case END -> runs.effects.end(fleet, run, item);
          case ASK -> ask(fleet, run, item);
          case DELEGATE -> delegate(fleet, run, item);
          case PART ->
              runs.parts.add(run, item).map(Entries::rejected).orElseGet(RunResult::newBuilder);
          case STEP -> runs.effects.step(fleet, run, agent, item);
          case SLEEP, RECEIVE, CHILD, QUESTION, JOIN, CLEANUP, CANCEL, UNREAD, ACTION_NOT_SET ->
              waitItems.apply(fleet, run, agent, item);
          case PROCEED -> RunResult.newBuilder();
          case SPENDING, RESUME -> throw new IllegalStateException("was not checked: " + item);
        };
    if (item.hasStep() || item.hasEnd()) {
      runs.wakeups.callReported(fleet, run, item.getKey());
    }
    return result;
  }

  private RunResult.Builder ask(Fleet fleet, StoredRun.Builder run, RunItem item) {
    String hash = QuestionStore.sha256(item.getAsk());
    String id = QuestionStore.idInRun(run.getId(), item.getKey(), item.getAsk());
    Question question = questions.get(fleet, id);
    if (question == null) {
      if (RunStore.isFull(run)) {
        return RunStore.full();
      }
      run.setChildren(run.getChildren() + 1);

    } else if (!question.getPermitsSha256().equals(hash)
        || !question.getRunId().equals(run.getId())) {
      return Entries.rejected(Refusals.taken("question", id));
    }
    if (question == null || Approvers.mustAskAgain(question, item.getAsk())) {
      question = questions.askInRun(fleet, run, id, item.getAsk());
    }
    return QuestionStore.isOpen(question)
        ? waitFor(fleet, run, "question ", id)
        : RunResult.newBuilder().setChildId(id);
  }

  private RunResult.Builder delegate(Fleet fleet, StoredRun.Builder run, RunItem item) {
    String id = run.getId() + '/' + item.getKey();
    TaskGroup group = groups.get(fleet, id);
    if (group == null) {
      if (RunStore.isFull(run)) {
        return RunStore.full();
      }
      Optional<Refusal> refusal =
          FanOut.check(fleet, run.getId(), item.getDelegate().getTasksList())
              .or(
                  () ->
                      groups.submit(
                          fleet,
                          TaskGroup.newBuilder().setId(id).setRunId(run.getId()),
                          item.getDelegate()));
      if (refusal.isPresent()) {
        return Entries.rejected(refusal.get());
      }
      run.setChildren(run.getChildren() + 1);
    } else if (!group.getRunId().equals(run.getId())) {
      return Entries.rejected(Refusals.taken("group", id));
    }
    return GroupStore.isOpen(groups.get(fleet, id))
        ? waitFor(fleet, run, "group ", id)
        : RunResult.newBuilder().setChildId(id);
  }

  private RunResult.Builder waitFor(Fleet fleet, StoredRun.Builder run, String noun, String id) {
    waits.add(fleet, run.getSubject(), noun + id, 0);
    return RunResult.newBuilder().setChildId(id).setWaitsFor(noun + id);
  }
}
