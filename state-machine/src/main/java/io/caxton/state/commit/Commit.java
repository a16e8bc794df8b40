package io.caxton.state.commit;

import io.caxton.state.conversation.FleetMail;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.document.DocumentStore;
import io.caxton.state.epoch.AgentGuard;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.journal.JournalAppends;
import io.caxton.state.message.HeldMessages;
import io.caxton.state.message.SendRules;
import io.caxton.state.queue.CompensationStore;
import io.caxton.state.quota.FanOut;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.CompleteTasks;
import io.caxton.state.task.SubmitTasks;
import io.caxton.state.value.Stamp;
import io.caxton.state.value.ValueStore;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.CommitResponse;
import io.caxton.v1.Completion;
import io.caxton.v1.Journal;
import io.caxton.v1.MessageId;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides every item by the rules of its single call, then changes everything or nothing. What is
 * acked and completed here counts exactly once together with the events of its step.
 */
final class Commit {
  private final Replica replica;
  private final CompensationStore compensations;
  private final MailRouting mailRouting;
  private final CommitDecider decider;
  private final JournalAppends appends;
  private final CompleteTasks completes;
  private final SubmitTasks submits;
  private final SendRules sending;
  private final ValueStore values;
  private final DocumentStore documents;

  Commit(
      Replica replica,
      CompensationStore compensations,
      MailRouting mailRouting,
      JournalAppends appends,
      CompleteTasks completes,
      SubmitTasks submits,
      SendRules sending,
      ValueStore values,
      DocumentStore documents) {
    this.replica = replica;
    this.compensations = compensations;
    this.mailRouting = mailRouting;
    this.appends = appends;
    this.completes = completes;
    this.submits = submits;
    this.sending = sending;
    this.values = values;
    this.documents = documents;
    this.decider = new CommitDecider(appends, completes, submits, sending);
  }

  Reply apply(CommitRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    Optional<Refusal> refusal =
        AgentGuard.checkActive(fleet, request.getFleet(), request.getAgentId(), request.getEpoch());
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    if (values.writers().has(fleet, request.getWriter(), request.getNumber())) {
      return Reply.newBuilder()
          .setCommit(
              CommitResponse.newBuilder()
                  .setApplied(replica.applied().toBuilder().setReplayed(true)))
          .build();
    }
    return switch (decider.decide(fleet, request, false)) {
      case CommitDecider.Refused(Refusal refused) -> Refusals.reply(refused);
      case CommitDecider.Decided decided -> withUpdates(fleet, request, decided);
    };
  }

  private Reply withUpdates(Fleet fleet, CommitRequest request, CommitDecider.Decided decided) {
    String writer = request.getWriter();

    Optional<Refusal> refusal =
        values
            .check(fleet, request.getUpdatesList())
            .or(() -> values.writers().check(fleet, writer))
            .or(() -> FanOut.check(fleet, request))
            .or(
                () ->
                    documents.check(
                        fleet, request.getTaskFence(), "documents", request.getDocumentsList()));
    if (refusal.isPresent()) {
      return Refusals.reply(refusal.get());
    }
    values.writers().add(fleet, writer, request.getNumber(), true);
    if (request.getUpdatesCount() > 0) {
      values.apply(
          fleet,
          request.getUpdatesList(),
          Stamp.together(replica.progress(), writer, request.getNumber()));
    }
    documents.apply(fleet, request.getDocumentsList());
    return Reply.newBuilder().setCommit(change(fleet, request, decided)).build();
  }

  /** See {@link LateCommit}. */
  Optional<Refusal> applyLate(Fleet fleet, CommitRequest request, Stamp stamp) {
    return switch (decider.decide(fleet, request, true)) {
      case CommitDecider.Refused(Refusal refused) -> Optional.of(refused);
      case CommitDecider.Decided decided -> {
        values.apply(fleet, request.getUpdatesList(), stamp);
        change(fleet, request, decided);
        // The next step finds the state as it would after a command of its own.
        replica.drawConsequences();
        yield Optional.empty();
      }
    };
  }

  private CommitResponse change(Fleet fleet, CommitRequest request, CommitDecider.Decided decided) {
    CommitResponse.Builder response = CommitResponse.newBuilder().setApplied(replica.applied());
    if (request.getEventsCount() > 0) {
      Journal journal = appends.append(fleet, request.getAgentId(), request.getEventsList());
      response
          .setFirstSeq(journal.getLastSeq() - request.getEventsCount() + 1)
          .setLastSeq(journal.getLastSeq());
    }
    for (MessageId ack : request.getAcksList()) {
      mailRouting.ack(HeldMessages.find(fleet, request.getAgentId(), ack).orElseThrow());
    }
    complete(fleet, request);
    List<SendRules.Goes> goes = decided.messages();
    for (int i = 0; i < goes.size(); i++) {
      response.addSent(sending.send(request.getAgentId(), request.getMessages(i), goes.get(i)));
    }
    if (request.getAcksCount() > 0 && !goes.isEmpty()) {
      // Each was decided before the acks made room: what waits for a provider may have one now.
      mailRouting.fill(FleetMail.of(fleet).mailbox(request.getAgentId()));
    }
    for (int i = 0; i < request.getTasksCount(); i++) {
      response.addSubmitted(submits.submit(fleet, request.getTasks(i), i, decided.places()));
    }
    return response.build();
  }

  private void complete(Fleet fleet, CommitRequest request) {
    if (request.getCompletionsCount() > 0 && request.getTasksCount() > 0) {
      Set<String> own = new HashSet<>();
      request.getTasksList().forEach(task -> own.add(task.getId()));
      compensations.reserve(own);
    }
    for (Completion completion : request.getCompletionsList()) {
      Task task = fleet.tasks().get(completion.getTaskId());
      completes.complete(fleet, task, completion);
    }
    compensations.reserve(Set.of());
  }
}
