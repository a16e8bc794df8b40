package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.group.GroupStore;
import io.caxton.state.hash.Hash64;
import io.caxton.state.question.Approvers;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.Lineages;
import io.caxton.state.queue.QueueState;
import io.caxton.state.queue.TaskMaker;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.SubmitTasks;
import io.caxton.text.Envelope;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.ForkRunResponse;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.caxton.v1.TaskLineage;
import java.util.Optional;

/** Submits a copy of a task that has ended, with the beginning of its history. */
record ForkRun(
    Replica replica, TaskStore tasks, QuestionStore questions, GroupStore groups, RunStore runs) {
  Reply apply(ForkRunRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    long hash =
        Hash64.of(
            request.getTaskId() + ' ' + request.getFromKey() + ' ' + request.hasPayload(),
            Hash64.of(Envelope.identity(request.getPayload()).toByteArray()));
    Task existing = fleet == null ? null : fleet.tasks().get(request.getNewTaskId());
    if (existing != null) {
      return existing.getContentHash() == hash
          ? reply(existing.getId(), false)
          : Refusals.reply(Refusals.taken("task", existing.getId()));
    }
    Task stored = fleet == null ? null : fleet.tasks().get(request.getTaskId());
    if (stored == null) {
      return Refusals.reply(
          Refusals.notFound("task", Fleets.nameOf(request.getFleet()), request.getTaskId()));
    }
    Task original = TaskContent.PAYLOAD.attach(fleet, stored);
    QueueState queue = FleetQueues.of(fleet).get(original.getQueue());
    ForkPlan plan =
        new ForkPlan(original, RunHistory.of(fleet, original.getRunId()), request.getFromKey());
    replica.work().add(original.getSerializedSize() + plan.bytes());
    Optional<Refusal> refusal =
        plan.check()
            .or(() -> checkApprovals(plan))
            .or(() -> checkPayload(plan, request))
            .or(() -> SubmitTasks.checkRoom(queue));
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    Task.Builder fork =
        TaskMaker.copy(replica.progress(), fleet, original)
            .setId(freeId(fleet, request))
            .clearLineage()
            .setContentHash(hash)
            .setPayload(request.hasPayload() ? request.getPayload() : original.getPayload());
    StoredRun.Builder run =
        runs.rows.get(fleet, runs.begin(fleet, fork)).toBuilder()
            .setForkedFrom(original.getId())
            .setForkedAtKey(request.getFromKey());
    TaskLineage lineage = Lineages.in(fleet).below(fork.build());
    plan.reused().forEach(entry -> copy(fleet, entry, run, lineage));
    runs.rows.put(fleet, run.build());
    tasks.insert(queue, fork.setRunId(run.getId()).build());
    return reply(fork.getId(), true);
  }

  /** Reusing an answer approves the call a second time, so it takes one of the approvers. */
  private Optional<Refusal> checkApprovals(ForkPlan plan) {
    if (!replica.progress().accessEnabled()) {
      return Optional.empty();
    }
    return plan.reused()
        .filter(entry -> entry.getState() == EffectState.EFFECT_STATE_DONE)
        .filter(entry -> !Approvers.mayAnswer(entry.getQuestion(), replica.progress().caller()))
        .findFirst()
        .map(
            entry ->
                Refusals.of(
                    ErrorReason.PERMISSION_DENIED,
                    "only a named approver can reuse the answer to '"
                        + entry.getKey()
                        + "'; fork from that key to ask again"));
  }

  private static Optional<Refusal> checkPayload(ForkPlan plan, ForkRunRequest request) {
    if (request.hasPayload() || !plan.needsPayload()) {
      return Optional.empty();
    }
    return Optional.of(
        Refusals.of(
                ErrorReason.INVALID_ARGUMENT,
                "payload is required because task \""
                    + request.getTaskId()
                    + "\" did not keep its input; set keep_payload on its queue to keep the input"
                    + " of later tasks")
            .toBuilder()
            .setField("payload")
            .build());
  }

  private String freeId(Fleet fleet, ForkRunRequest request) {
    String id =
        request.getNewTaskId().isEmpty()
            ? "t-" + replica.progress().position() + "-0"
            : request.getNewTaskId();
    while (fleet.tasks().contains(id)) {
      id += "x";
    }
    return id;
  }

  private void copy(Fleet fleet, RecordedEffect entry, StoredRun.Builder run, TaskLineage lineage) {
    if (!entry.getDerived()) {
      runs.effects.put(
          fleet,
          run,
          entry.toBuilder()
              .setRunId(run.getId())
              .setIndex(run.getEffects())
              .setReused(true)
              .clearSpent()
              .clearCapped()
              .clearUnknowns());
    } else if (entry.hasQuestion()) {
      Question.Builder question = entry.getQuestion().toBuilder();
      if (replica.progress().hasSafeguards()) {
        question.setLineage(lineage);
      }
      questions.copy(fleet, question.build(), run.setChildren(run.getChildren() + 1));
    } else if (entry.getKind() == EntryKind.ENTRY_KIND_GROUP) {
      run.setChildren(run.getChildren() + 1);
      groups.copy(fleet, groups.get(fleet, entry.getChildId()), run.getId());
    }
  }

  private Reply reply(String taskId, boolean created) {
    return Reply.newBuilder()
        .setForkRun(
            ForkRunResponse.newBuilder()
                .setApplied(replica.applied())
                .setTaskId(taskId)
                .setCreated(created))
        .build();
  }
}
